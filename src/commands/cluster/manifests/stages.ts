// Splits manifest documents into those that can be dry-run now and those that need a new namespace or kind.
import { listAt, textAt } from "../../../core/json/json.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { ManifestDocument } from "../../../core/ports/manifests.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { locateDocument } from "./apply-object.ts";

export interface Stages {
  readonly now: readonly ManifestDocument[];
  /** The documents that must wait, as a JSON manifest, or null. */
  readonly laterText: string | null;
  readonly laterCount: number;
}

export async function splitStages(
  cluster: Cluster,
  documents: readonly ManifestDocument[],
  namespace: string | null,
): Promise<Stages | Refusal> {
  const existing = await cluster.namespaces();
  if (isRefusal(existing)) return existing;
  const newNamespaces = new Set(
    documents.filter(isNamespace).map((document) => textAt(document.content, "metadata", "name")),
  );
  const newKinds = new Set(documents.flatMap(kindsDefined));
  const now: ManifestDocument[] = [];
  const later: ManifestDocument[] = [];
  for (const document of documents) {
    const kind = `${apiGroup(textAt(document.content, "apiVersion"))}/${textAt(document.content, "kind")}`;
    const place = await locateDocument(cluster, document, namespace);
    if (isRefusal(place)) {
      if (place.code !== "no-such-kind" || !newKinds.has(kind)) return place;
      later.push(document);
      continue;
    }
    const mustWait =
      place.namespace !== null && !existing.includes(place.namespace) && newNamespaces.has(place.namespace);
    (mustWait ? later : now).push(document);
  }
  const laterText =
    later.length === 0 ? null : later.map((document) => JSON.stringify(document.content)).join("\n---\n");
  return { now, laterText, laterCount: later.length };
}

/** Refuses two documents for the same object. It compares by API group, because versions are views of one object. */
export function checkDuplicates(documents: readonly ManifestDocument[], namespace: string | null): Refusal | null {
  const seen = new Map<string, ManifestDocument>();
  for (const document of documents) {
    const { content } = document;
    const place = textAt(content, "metadata", "namespace") || (namespace ?? "default");
    const name = textAt(content, "metadata", "name");
    const key = [apiGroup(textAt(content, "apiVersion")), textAt(content, "kind"), place, name].join(" ");
    const duplicate = seen.get(key);
    if (duplicate !== undefined) {
      return refuse(
        "duplicate-object",
        `Documents ${duplicate.index} (line ${duplicate.line}) and ${document.index} (line ${document.line}) are both ${textAt(content, "kind")} ${name}.`,
        "Remove one of them.",
      );
    }
    seen.set(key, document);
  }
  return null;
}

function apiGroup(apiVersion: string): string {
  return apiVersion.includes("/") ? (apiVersion.split("/")[0] ?? "") : "";
}

function isNamespace(document: ManifestDocument): boolean {
  return document.content.apiVersion === "v1" && document.content.kind === "Namespace";
}

/** Returns the kinds, as `group/Kind`, that a document defines if it is a CustomResourceDefinition. */
function kindsDefined(document: ManifestDocument): readonly string[] {
  if (document.content.kind !== "CustomResourceDefinition") return [];
  const group = textAt(document.content, "spec", "group");
  const kind = textAt(document.content, "spec", "names", "kind");
  return listAt(document.content, "spec", "versions").length === 0 ? [] : [`${group}/${kind}`];
}
