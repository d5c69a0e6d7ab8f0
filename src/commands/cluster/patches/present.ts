// Shows an object's YAML in the form of `patch`, and turns the edited text into a patch of what differs.

import { sameJson } from "../../../core/json/digest.ts";
import { at, type JsonObject } from "../../../core/json/json.ts";
import { type ObjectRef, resourceName } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { Manifests } from "../../../core/ports/manifests.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { TypedArgs } from "../../../core/verbs/context.ts";
import { checkPatchValues } from "../../../core/verbs/patch-text.ts";
import type { Present } from "../../../core/verbs/present-values.ts";
import { readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { yamlText } from "../../../kubernetes/yaml-text.ts";
import { patchBetween } from "./between.ts";
import { listEdits } from "./edits.ts";
import { asShown } from "./hidden.ts";

export async function readPresentObject(
  clusters: Clusters,
  target: ObjectRef,
  given: TypedArgs,
): Promise<Present | Refusal> {
  // Who names a type, or a taint, brings their own change.
  if ((given.type ?? given.taints) !== undefined) return { values: {} };
  if (resourceName(target) === "secrets")
    return { values: {}, note: "A Secret is not shown. Type a patch of its metadata." };

  const cluster = requireCluster(clusters, target.cluster);
  if (isRefusal(cluster)) return cluster;
  const live = await readLive(clusters, target);
  if (isRefusal(live)) return live;

  // A tag that is made without a key could be guessed.
  const shown = yamlText(asShown(normalizeObject(cluster.hide(live.object))));
  const document = shown.replaceAll(/\*\*\* \([0-9a-f]{12}\)/g, "***");

  const changes = (typed: string, manifests: Manifests) => findChanges(manifests, live.ref, [document, typed]);
  return { values: { patch: { document, changes } } };
}

/** Both texts take the same way, so that a hidden value that is unchanged is no difference. */
async function findChanges(manifests: Manifests, ref: ObjectRef, texts: readonly [string, string]) {
  const before = await readObject(manifests, texts[0]);
  if (isRefusal(before)) return before;
  const after = await readObject(manifests, texts[1]);
  if (isRefusal(after)) return after;

  return checkSameObject(before.object, after.object) ?? toPatch(ref, before.object, after.object);
}

async function readObject(manifests: Manifests, text: string): Promise<{ readonly object: JsonObject } | Refusal> {
  const documents = await manifests.read(text, "maps");
  if (isRefusal(documents)) return documents;

  const [only, ...others] = documents;
  if (only !== undefined && others.length === 0) return { object: only.content };
  return refuse("bad-value", "The text must hold one object.", "For several: `/ops apply`");
}

const identity = [["apiVersion"], ["kind"], ["metadata", "name"], ["metadata", "namespace"]];

function checkSameObject(before: JsonObject, after: JsonObject): Refusal | null {
  const changed = identity.find((path) => at(before, ...path) !== at(after, ...path));
  if (changed !== undefined)
    return refuse(
      "bad-value",
      `${changed.join(".")} must stay as it is.`,
      "Edit the whole object, and keep that line.",
    );

  if (sameJson(after, normalizeObject(after))) return null;
  return refuse("bad-value", "The text has a status, or metadata that the cluster sets.", "Leave that out.");
}

function toPatch(ref: ObjectRef, before: JsonObject, after: JsonObject): TypedArgs | Refusal {
  const edits = listEdits(before, after);
  if (edits.length === 0) return {};

  const secret = edits.map(({ after: value = null }) => checkPatchValues(value)).find(isRefusal);
  if (secret !== undefined) return secret;

  const { patch, type } = patchBetween(ref, before, after)?.args ?? {};
  if (patch !== undefined) return type === undefined ? { patch } : { patch, type };
  return refuse(
    "bad-value",
    "This change is too large for one patch, or it would write a hidden or secret value.",
    "Change less at once, leave lists with *** as they are, or use a manifest: `/ops apply`",
  );
}
