// Writes the title of an `apply`: its first objects, and every namespace that it writes to.

import { kindTitle, type ObjectRef } from "../../../core/kube/kube.ts";
import { isOfKind, type PlannedRelease } from "../../../core/records/applied-release.ts";
import { capitalize } from "../../../core/text/capitalize.ts";
import { formatList } from "../../../core/text/format-list.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import type { Entry } from "./entry.ts";
import { stageOf } from "./order.ts";

const maxObjects = 3;
const maxNamespaces = 4;

/** "Apply Service payments, ConfigMap flags in shop on production" */
export function applyTitle(
  entries: readonly Entry[],
  deleted: readonly Live[],
  { undoes, continues }: Pick<PlannedRelease, "undoes" | "continues">,
): string {
  // A change can break what runs, so it comes before new objects. People know an app by its workloads.
  const rank = (entry: Entry): number => 2 * Number(entry.live === null) + Number(stageOf(entry) === "early");
  const written = entries.toSorted((a, b) => rank(a) - rank(b)).map(({ ref }) => ref);
  const gone = deleted.map(({ ref }) => ref);

  const clauses = [
    ...(written.length === 0 ? [] : [`${undoes === undefined ? "apply" : "restore"} ${formatObjects(written)}`]),
    ...(gone.length === 0 ? [] : [`delete ${formatObjects(gone)}`]),
  ];
  const what = `${clauses.join(", and ")} on ${[...written, ...gone][0]?.cluster}`;
  if (undoes !== undefined) return `Undo of ${undoes}: ${what}`;
  return continues === undefined ? capitalize(what) : `Rest of ${continues}: ${what}`;
}

function formatObjects(objects: readonly ObjectRef[]): string {
  const named = objects.slice(0, maxObjects);
  const more = objects.length > maxObjects ? ` and ${objects.length - maxObjects} more` : "";

  // A Namespace beside its own objects is no second place.
  const namespaces = new Set(objects.map((one) => (isOfKind(one, "namespaces") ? one.name : one.namespace)));
  const place = formatPlace(objects.find(({ namespace }) => namespace !== null));
  if (namespaces.size === 1) return `${named.map(formatObject).join(", ")}${more}${place}`;

  const further = [...new Set(objects.map(({ namespace }) => namespace))]
    .filter((namespace) => namespace !== null)
    .filter((namespace) => !named.some((object) => object.namespace === namespace));
  const also = further.length === 0 ? "" : ` (also in ${formatList(further, maxNamespaces)})`;
  const placed = named.map((object) => `${formatObject(object)}${formatPlace(object)}`);
  return `${placed.join(", ")}${more}${also}`;
}

const formatObject = ({ kind, name }: ObjectRef): string => `${kindTitle(kind)} ${name}`;

const formatPlace = (object: ObjectRef | undefined): string => (object?.namespace ? ` in ${object.namespace}` : "");
