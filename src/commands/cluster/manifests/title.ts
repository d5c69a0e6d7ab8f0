// Writes the title of an `apply`: its first objects, and every namespace that it writes to.

import { existingFirst } from "../../../changes/render/existing-first.ts";
import { kindTitle, type ObjectRef } from "../../../core/kube/kube.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import { formatList } from "../../../core/text/format-list.ts";

const maxObjects = 3;
const maxNamespaces = 4;

/** "Apply Service payments, ConfigMap flags in shop on production" */
export function applyTitle(changes: readonly ObjectChange[], cluster: string): string {
  const objects = existingFirst(changes).map(({ object }) => object);
  const named = objects.slice(0, maxObjects);
  const more = objects.length > maxObjects ? ` and ${objects.length - maxObjects} more` : "";

  const namespaces = new Set(objects.map(({ namespace }) => namespace));
  if (namespaces.size === 1)
    return `Apply ${named.map(formatObject).join(", ")}${more}${formatPlace(named[0])} on ${cluster}`;

  const further = [...namespaces]
    .filter((namespace) => namespace !== null)
    .filter((namespace) => !named.some((object) => object.namespace === namespace));
  const also = further.length === 0 ? "" : ` (also in ${formatList(further, maxNamespaces)})`;
  const placed = named.map((object) => `${formatObject(object)}${formatPlace(object)}`);
  return `Apply ${placed.join(", ")}${more}${also} on ${cluster}`;
}

const formatObject = ({ kind, name }: ObjectRef): string => `${kindTitle(kind)} ${name}`;

const formatPlace = (object: ObjectRef | undefined): string => (object?.namespace ? ` in ${object.namespace}` : "");
