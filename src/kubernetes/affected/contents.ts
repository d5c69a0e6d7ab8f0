// Finds what the cluster deletes with a Namespace or a CustomResourceDefinition.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { type Kind, type Locator, resourceName } from "../../core/kube/kube.ts";
import { type Affected, maxConcurrentLists, type Reader } from "./reader.ts";

/** Events expire by themselves. What can't be deleted, such as metrics, is not stored. */
export const isStored = ({ verbs, kind, group }: Kind): boolean =>
  verbs.includes("delete") && !(kind === "Event" && ["", "events.k8s.io"].includes(group));

export const isContent = (kind: Kind): boolean => kind.namespaced && isStored(kind);

export async function namespaceContents(reader: Reader, { cluster, name }: Locator): Promise<readonly Affected[]> {
  const kinds = (await reader.kinds(cluster))?.filter(isContent);
  if (kinds === undefined) return [{ cluster, namespace: name, kind: null, name: "", effect: "delete" }];
  const lists = await mapConcurrently(kinds, maxConcurrentLists, (kind) => reader.list(cluster, kind, name));
  return lists.flat().map((found) => ({ ...found, effect: "delete" }));
}

/** A definition is named `PLURAL.GROUP`. One that serves no version may still have stored objects, of any name. */
export async function customResources(
  reader: Reader,
  { cluster, name }: Locator,
  defined: Kind,
): Promise<readonly Affected[]> {
  const kind = (await reader.kinds(cluster))?.find((served) => resourceName({ kind: served }) === name);
  const all = kind ? await reader.list(cluster, kind, null) : [{ cluster, namespace: null, kind: defined, name: "" }];
  return all.map((found) => ({ ...found, effect: "delete" }));
}
