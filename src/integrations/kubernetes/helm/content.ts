// Splits a Helm release into objects, hooks and values, and collects its secrets so that they can be hidden.

import { createHmac } from "node:crypto";
import { timeSlices } from "../../../core/async/event-loop.ts";
import { afterSteps, atOnce, inSlices, type Steps } from "../../../core/async/steps.ts";
import { canonicalJson } from "../../../core/json/digest.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { canonicalJsonSteps } from "../../../core/json/json-steps.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { ReleaseContent, ReleaseHook, RevisionSummary } from "../../../core/ports/helm.ts";
import type { Manifests } from "../../../core/ports/manifests.ts";
import { detailOf, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { tagSecret } from "../../../kubernetes/redact.ts";
import type { KnownSecrets } from "../../../kubernetes/redact-known.ts";
import { withoutIdleHooks } from "./same-render.ts";
import { findSecretValues } from "./value-secrets.ts";

export interface UnpackContext {
  readonly manifests: Manifests;
  readonly known: KnownSecrets;
  readonly key: Uint8Array;
}

export function revisionSummary(release: JsonObject): RevisionSummary {
  const chart = mapAt(release, "chart", "metadata");
  const shorten = (text: string): string => redact(text.slice(0, 1_000)).slice(0, 100);
  return {
    chart: shorten(`${textAt(chart, "name")}-${textAt(chart, "version")}`),
    appVersion: shorten(textAt(chart, "appVersion")),
    description: shorten(textAt(release, "info", "description").replace(/(failed):.*/s, "$1")),
  };
}

/** The fingerprint is an HMAC, so that nobody can guess a secret value from it. */
export function fingerprintOf(release: JsonObject, key: Uint8Array): string {
  return atOnce(fingerprintSteps(release, key));
}

function fingerprintSteps(release: JsonObject, key: Uint8Array): Steps<string> {
  const hooks = listAt(release, "hooks").map((hook) =>
    canonicalJson([textAt(hook, "manifest"), listAt(hook, "events")]),
  );
  const content = [textAt(release, "manifest"), hooks.sort(), mapAt(release, "config")];
  return afterSteps(canonicalJsonSteps(content), (text) => createHmac("sha256", key).update(text).digest("hex"));
}

export const upgradeFingerprint = (release: JsonObject, key: Uint8Array): string =>
  fingerprintOf(withoutIdleHooks(release), key);

export async function releaseContent(release: JsonObject, context: UnpackContext): Promise<ReleaseContent | Refusal> {
  const pause = timeSlices();
  const values = mapAt(release, "config");
  const defaults = mapAt(release, "chart", "values");
  for (const value of await findSecretValues(values, defaults)) {
    context.known.learn({ apiVersion: "v1", kind: "Secret", stringData: { value } });
    await pause();
  }
  const objects = await parseObjects(textAt(release, "manifest"), context);
  if (isRefusal(objects)) return objects;
  const hooks: ReleaseHook[] = [];
  for (const hook of listAt(release, "hooks")) {
    const hookObjects = await parseObjects(textAt(hook, "manifest"), context);
    if (isRefusal(hookObjects)) return hookObjects;
    const hookFields = { events: listAt(hook, "events").map(String), phase: textAt(hook, "last_run", "phase") };
    hooks.push(...hookObjects.map((object) => ({ object, ...hookFields })));
  }
  const fingerprint = await inSlices(() => fingerprintSteps(release, context.key));
  const ofUpgrade =
    hooks.length === 0 ? fingerprint : await inSlices(() => fingerprintSteps(withoutIdleHooks(release), context.key));
  return {
    ...revisionSummary(release),
    objects,
    hooks,
    values,
    defaults,
    fingerprint,
    upgradeFingerprint: ofUpgrade,
    version: textAt(release, "chart", "metadata", "version").slice(0, 130),
    isServerSide: isServerSide(release),
    hasCrds: listAt(release, "chart", "files").some((file) => textAt(file, "name").startsWith("crds/")),
  };
}

export async function parseObjects(
  text: string,
  { manifests, known, key }: UnpackContext,
): Promise<readonly KubeObject[] | Refusal> {
  const documents = await manifests.read(text);
  if (!isRefusal(documents)) {
    const objects = documents.map(({ content }) => content);
    known.learn(objects);
    return objects.map((object) => tagSecret(object, key));
  }
  if (documents.code === "empty-manifest") return [];
  // The parser's message may quote a secret.
  const line = detailOf(documents, "position")?.line;
  return refuse(
    documents.code,
    `The bot can't read a manifest of this Helm release (${documents.code}${line === undefined ? "" : `, line ${line}`}).`,
    "Check it in a terminal with helm get manifest and helm get hooks.",
  );
}

export const isServerSide = (release: JsonObject): boolean => release.apply_method === "ssa";
