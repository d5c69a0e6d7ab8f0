// Finds the object that each document of a manifest means, and the objects of the same file that must exist before it.

import { digestOf } from "../../../core/json/digest.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { Kind, Locator } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { ManifestDocument } from "../../../core/ports/manifests.ts";
import { isOfKind, memberKey } from "../../../core/records/applied-release.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { accountOf } from "../../../kubernetes/relations/references.ts";
import { locateDocument } from "./apply-object.ts";

export interface FileObject extends ManifestDocument {
  readonly place: Locator;
  /** Its name is made from `generateName`. */
  readonly isGenerated: boolean;
}

interface FileOptions {
  /** The default for documents that name no namespace. */
  readonly namespace: string | null;
  /** Generated names follow from it, so that a request gets the same ones each time that it is planned. */
  readonly seed: string;
}

export async function locateObjects(
  cluster: Cluster,
  documents: readonly ManifestDocument[],
  { namespace, seed }: FileOptions,
): Promise<readonly FileObject[] | Refusal> {
  const defined = documents.flatMap(({ content }) => kindsDefinedBy(content));
  // Discovery is asked again for each kind that it does not know.
  const knowsDefined: Cluster = {
    ...cluster,
    kindOfManifest: async (apiVersion, name) =>
      defined.find(({ group, version, kind }) => `${group}/${version}` === apiVersion && kind === name) ??
      cluster.kindOfManifest(apiVersion, name),
  };

  const objects = new Map<string, FileObject>();
  for (const [position, typed] of documents.entries()) {
    const isGenerated = textAt(typed.content, "metadata", "name") === "";
    const document = isGenerated ? withGeneratedName(typed, `${seed} ${position}`) : typed;
    const place = await locateDocument(knowsDefined, document, namespace);
    if (isRefusal(place)) return place;

    const duplicate = objects.get(memberKey(place));
    if (duplicate !== undefined) return refuseDuplicate(duplicate, document);
    objects.set(memberKey(place), { ...document, place, isGenerated });
  }
  return [...objects.values()];
}

/** As the API server does, this cuts the prefix so that the name has at most 63 characters. */
function withGeneratedName(document: ManifestDocument, seed: string): ManifestDocument {
  const metadata = mapAt(document.content, "metadata");
  const name = `${textAt(metadata, "generateName").slice(0, 58)}${digestOf(seed).slice(-5)}`;
  return { ...document, content: { ...document.content, metadata: { ...metadata, name } } };
}

function refuseDuplicate(first: FileObject, { index, line }: ManifestDocument): Refusal {
  return refuse(
    "duplicate-object",
    `Documents ${first.index} (line ${first.line}) and ${index} (line ${line}) are both ${first.place.kind.kind} ${first.place.name}.`,
    "Remove one of them.",
  );
}

function kindsDefinedBy(content: JsonObject): readonly Kind[] {
  if (content.kind !== "CustomResourceDefinition") return [];

  const names = mapAt(content, "spec", "names");
  return listAt(content, "spec", "versions").map((version) => ({
    group: textAt(content, "spec", "group"),
    version: textAt(version, "name"),
    kind: textAt(names, "kind"),
    resource: textAt(names, "plural"),
    singular: textAt(names, "singular") || textAt(names, "kind").toLowerCase(),
    shortNames: [],
    namespaced: textAt(content, "spec", "scope") !== "Cluster",
    verbs: ["create", "delete", "get", "list", "patch", "update", "watch"],
    subresources: [],
  }));
}

const rbac = "rbac.authorization.k8s.io";

/** The keys of the objects without which the API server refuses even a dry run of this one. */
function listPrerequisites({ place, content }: FileObject): readonly string[] {
  const { kind, namespace } = place;
  const keys = [
    `namespaces//${namespace}`,
    `customresourcedefinitions.apiextensions.k8s.io//${kind.resource}.${kind.group}`,
  ];
  if (isOfKind(place, "pods"))
    keys.push(
      `serviceaccounts/${namespace}/${accountOf(content)}`,
      `priorityclasses.scheduling.k8s.io//${textAt(content, "spec", "priorityClassName")}`,
    );
  if (kind.group === rbac) {
    const role = textAt(content, "roleRef", "name");
    const isLocal = textAt(content, "roleRef", "kind") === "Role";
    keys.push(isLocal ? `roles.${rbac}/${namespace}/${role}` : `clusterroles.${rbac}//${role}`);
  }
  return keys;
}

/** Returns, for an object, those of its prerequisites that the file has and the cluster lacks. */
export function missingPrerequisites(
  cluster: Cluster,
  objects: readonly FileObject[],
): (object: FileObject) => Promise<readonly Locator[]> {
  const byKey = new Map(objects.map((object) => [memberKey(object.place), object]));
  const answers = new Map<FileObject, Promise<boolean>>();

  // One that can't be read gets its own refusal.
  const isAbsent = async (object: FileObject): Promise<boolean> =>
    (await findMissing(object)).length > 0 || (await cluster.read(object.place)) === null;

  async function findMissing(object: FileObject): Promise<readonly Locator[]> {
    const missing: Locator[] = [];
    for (const needed of listPrerequisites(object).flatMap((key) => byKey.get(key) ?? [])) {
      const answer = answers.get(needed) ?? isAbsent(needed);
      answers.set(needed, answer);
      if (await answer) missing.push(needed.place);
    }
    return missing;
  }
  return findMissing;
}
