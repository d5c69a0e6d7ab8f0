// Dry-runs one manifest document against the live object, to find the call, field conflicts and any change.

import { applyPatch } from "../../../changes/drafts/change.ts";
import { canonicalJson } from "../../../core/json/digest.ts";
import { at, isJsonObject, type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import {
  apiVersionOf,
  fieldManager,
  type Kind,
  type KubeObject,
  type Locator,
  type ObjectRef,
  pathOf,
} from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { ManifestDocument } from "../../../core/ports/manifests.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import { detailOf, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { FieldConflict } from "../../../core/refusal-details.ts";
import { applyManager } from "../../../kubernetes/field-managers.ts";
import { withoutFields } from "../../../kubernetes/field-path.ts";
import { noNeighbours, readNeighbours } from "../../../kubernetes/live/neighbours.ts";
import { isSameNormalized, normalizeObject } from "../../../kubernetes/normalise.ts";
import type { Neighbours } from "../../../kubernetes/ownership.ts";
import { checkBase64 } from "./base64.ts";

export interface PreparedDocument {
  readonly index: number;
  readonly ref: ObjectRef;
  readonly body: JsonObject;
  readonly live: KubeObject | null;
  /** The object as the dry run says it would be stored. */
  readonly after: KubeObject | null;
  /** Whether to force the apply: all conflicts are with earlier applies of this bot, or the person asked for it. */
  readonly force: boolean;
  /** The fields that are taken over from other managers at the person's request. */
  readonly takes: readonly FieldConflict[];
  readonly unchanged: boolean;
  /** The autoscalers and disruption budgets of a workload whose replicas change. */
  readonly neighbours: Neighbours;
}

/** How to handle fields that others changed: ask the person, take them over, or leave them as they are. */
export const conflictModes = ["ask", "take", "leave"] as const;
export type ConflictMode = (typeof conflictModes)[number];

export interface ApplyOptions {
  readonly conflicts: ConflictMode;
  /** The default for documents that name no namespace. */
  readonly namespace: string | null;
}

/** Resolves a document's kind, namespace and name on that cluster. */
export async function locateDocument(
  cluster: Cluster,
  document: ManifestDocument,
  namespace: string | null,
): Promise<Locator | Refusal> {
  const { content } = document;
  const kind = await cluster.kindOfManifest(textAt(content, "apiVersion"), textAt(content, "kind"));
  if (isRefusal(kind)) return kind;
  const name = textAt(content, "metadata", "name");
  return { cluster: cluster.info.name, kind, namespace: chooseNamespace(kind, content, namespace), name };
}

function chooseNamespace(kind: Kind, content: JsonObject, fallback: string | null): string | null {
  if (!kind.namespaced) return null;
  const documentNamespace = textAt(content, "metadata", "namespace");
  return documentNamespace === "" ? (fallback ?? "default") : documentNamespace;
}

/**
 * A document that sets fields that others changed. Their values are shown only after all documents, and so all secret
 * values, are known.
 */
export interface ConflictingDocument {
  readonly kind: "conflicting";
  readonly ref: ObjectRef;
  readonly live: KubeObject;
  readonly body: JsonObject;
  readonly conflicts: readonly FieldConflict[];
}

export async function prepareDocument(
  cluster: Cluster,
  document: ManifestDocument,
  options: ApplyOptions,
): Promise<PreparedDocument | ConflictingDocument | Refusal> {
  const place = await locateDocument(cluster, document, options.namespace);
  if (isRefusal(place)) return place;
  if (!place.kind.verbs.includes("patch")) {
    return refuse(
      "wrong-kind",
      `${apiVersionOf(place.kind)} ${place.kind.kind} can't be applied: the API server does not support it for this kind.`,
      "Remove the document from the manifest.",
    );
  }
  const notBase64 = checkBase64(place, document.content);
  if (notBase64 !== null) return notBase64;
  const live = await cluster.read(place);
  if (isRefusal(live)) return live;
  const ref: ObjectRef = { ...place, uid: textAt(live ?? undefined, "metadata", "uid") };
  const sent = { index: document.index, ref, body: applyBody(document.content, place), live, force: false, takes: [] };
  const dryRun = await preview(cluster, sent, options.conflicts);
  return isRefusal(dryRun) || "conflicts" in dryRun ? dryRun : toPreparedDocument(cluster, dryRun.sent, dryRun.after);
}

interface DryRunResult {
  readonly sent: ApplyInput;
  readonly after: KubeObject | null;
}

async function preview(
  cluster: Cluster,
  sent: ApplyInput,
  mode: ConflictMode,
): Promise<DryRunResult | ConflictingDocument | Refusal> {
  const after = await cluster.preview(applyChange(sent).call);
  if (!isRefusal(after)) return { sent, after };
  const conflicts = detailOf(after, "field-conflicts")?.conflicts ?? [];
  // Nothing is forced if a conflict names no owner, because the owner could be anybody.
  if (after.code !== "field-conflict" || conflicts.length === 0 || sent.force) return after;
  // This apply replaces one that the bot made under its other field manager name.
  const foreignConflicts = conflicts.filter(({ owner }) => owner !== `"${fieldManager}"`);
  if (mode === "ask") {
    // Do not ask the person to choose if the cluster would refuse either way.
    const forcedResult = await preview(cluster, sent, "take");
    const { ref, live, body } = sent;
    return isRefusal(forcedResult)
      ? forcedResult
      : { kind: "conflicting", ref, live: live ?? {}, body, conflicts: foreignConflicts };
  }
  if (mode === "take") return preview(cluster, { ...sent, force: true, takes: foreignConflicts }, mode);
  const fields = foreignConflicts.map(({ field }) => field);
  const reduced = withoutFields(sent.body, fields);
  return canonicalJson(reduced) === canonicalJson(sent.body)
    ? after
    : preview(cluster, { ...sent, body: reduced }, mode);
}

type ApplyInput = Omit<PreparedDocument, "after" | "unchanged" | "neighbours">;

async function toPreparedDocument(
  cluster: Cluster,
  sent: ApplyInput,
  after: KubeObject | null,
): Promise<PreparedDocument | Refusal> {
  const { live, ref } = sent;
  const unchanged = live !== null && after !== null && isSameNormalized(live, after);
  const replicas = (object: KubeObject | null) => at(object ?? undefined, "spec", "replicas");
  const changesReplicas = live !== null && replicas(live) !== undefined && replicas(live) !== replicas(after);
  const neighbours = changesReplicas ? await readNeighbours(cluster, ref.namespace) : noNeighbours;
  return isRefusal(neighbours) ? neighbours : { ...sent, after, unchanged, neighbours };
}

/** Returns the document without the fields that a client must not send in server-side apply. */
function applyBody(content: JsonObject, place: Locator): JsonObject {
  const { status: _status, ...body } = content;
  const {
    managedFields: _fields,
    resourceVersion: _version,
    uid: _uid,
    creationTimestamp: _at,
    generation: _generation,
    ...metadata
  } = mapAt(content, "metadata");
  return { ...body, metadata: { ...metadata, ...(place.namespace === null ? {} : { namespace: place.namespace }) } };
}

export function applyChange(input: ApplyInput): ObjectChange {
  return {
    kind: "object",
    object: input.ref,
    operation: input.live === null ? "create" : "update",
    call: {
      method: "PATCH",
      path: pathOf(input.ref),
      query: { fieldManager: applyManager, fieldValidation: "Strict", force: String(input.force) },
      contentType: applyPatch,
      body: input.body,
      guard: input.live === null ? "create" : "body-metadata",
    },
    before: isJsonObject(input.live) ? normalizeObject(input.live) : null,
  };
}
