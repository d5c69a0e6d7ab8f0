// Dry-runs one manifest document against the live object, to find the call, field conflicts and any change.

import { at, isJsonObject, type JsonObject, textAt } from "../../../core/json/json.ts";
import { apiVersionOf, type Kind, type KubeObject, type Locator, type ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { ManifestDocument } from "../../../core/ports/manifests.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { replicasPath } from "../../../kubernetes/field-rules.ts";
import { withoutPaths } from "../../../kubernetes/field-sets.ts";
import { noNeighbours, readNeighbours } from "../../../kubernetes/live/neighbours.ts";
import { isSameNormalized, normalizeObject } from "../../../kubernetes/normalise.ts";
import type { Neighbours } from "../../../kubernetes/ownership.ts";
import { findIgnoredReplicas, type IgnoredReplicas } from "./autoscaled-replicas.ts";
import { checkBase64 } from "./base64.ts";
import { documentBody } from "./document-body.ts";
import { type ApplyInput, applyCall, type ConflictingDocument, type ConflictMode, dryRunApply } from "./dry-run.ts";

export type { ConflictingDocument, ConflictMode };

export interface PreparedDocument extends ApplyInput {
  readonly index: number;
  /** The object as the dry run says it would be stored. */
  readonly after: KubeObject | null;
  readonly unchanged: boolean;
  /** The autoscalers and disruption budgets of a workload whose replicas change. */
  readonly neighbours: Neighbours;
  /** What the document lists more than once. */
  readonly duplicates: readonly string[];
  /** The document's count, if it is not sent because an autoscaler sets the replicas. */
  readonly ignoredReplicas: IgnoredReplicas | null;
}

/** The values of `--conflicts`. */
export const conflictModes: readonly ConflictMode[] = ["ask", "take", "leave"];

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

  const { body: whole, duplicates } = documentBody(document.content, place.namespace);
  const ignoredReplicas = await findIgnoredReplicas(cluster, { ref, live, body: whole });
  if (isRefusal(ignoredReplicas)) return ignoredReplicas;
  const body = ignoredReplicas === null ? whole : withoutPaths(whole, [replicasPath]);

  const dryRun = await dryRunApply(cluster, { ref, body, live, force: false, takes: [] }, options.conflicts);
  if (isRefusal(dryRun) || "conflicts" in dryRun) return dryRun;

  const { sent, after } = dryRun;
  const unchanged = live !== null && after !== null && isSameNormalized(live, after);
  const replicas = (object: KubeObject | null) => at(object ?? undefined, "spec", "replicas");
  const changesReplicas = live !== null && replicas(live) !== undefined && replicas(live) !== replicas(after);
  const neighbours = changesReplicas ? await readNeighbours(cluster, ref.namespace) : noNeighbours;
  if (isRefusal(neighbours)) return neighbours;
  return { ...sent, index: document.index, after, unchanged, neighbours, duplicates, ignoredReplicas };
}

export function applyChange(input: ApplyInput): ObjectChange {
  return {
    kind: "object",
    object: input.ref,
    operation: input.live === null ? "create" : "update",
    call: applyCall(input),
    before: isJsonObject(input.live) ? normalizeObject(input.live) : null,
  };
}
