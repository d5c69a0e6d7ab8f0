// Says on the card of an uninstallation what stays, and what becomes of the release's history.

import { listAt, textAt } from "../../../core/json/json.ts";
import { type KubeObject, type ObjectRef, resourceName } from "../../../core/kube/kube.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { counted } from "../../../core/text/plural.ts";
import { formatObjects } from "./objects.ts";
import type { ChangeableRelease } from "./plan.ts";

/** An object of the release's manifest that exists. `foreign`: its labels and annotations don't name this release. */
export interface ReleaseObject {
  readonly object: ObjectRef;
  readonly live: KubeObject;
  readonly fate: "deleted" | "kept" | "foreign";
}

export function describeLeftovers(
  { current, history }: ChangeableRelease,
  all: readonly ReleaseObject[],
  { keepHistory, noHooks }: { readonly keepHistory: boolean; readonly noHooks: boolean },
): Pick<Draft, "highlights" | "notes"> {
  const deleted = all.filter(({ fate }) => fate === "deleted");
  const [lost, spared] = partition(
    all.filter(({ fate }) => fate !== "deleted"),
    (one) => deleted.some((other) => takesAlong(other, one)),
  );
  const inKeptNamespace = (one: ReleaseObject): boolean => !deleted.some((other) => holds(other, one));

  const sentences: readonly (readonly [string, readonly ReleaseObject[]])[] = [
    ["Helm leaves these, but the cluster deletes them with their namespace, definition or owner", lost],
    ["Kept by helm.sh/resource-policy", spared.filter(({ fate }) => fate === "kept")],
    ["Kept, since they are not marked as this release's", spared.filter(({ fate }) => fate === "foreign")],
    ["The claims of these stay, with their data", deleted.filter(leavesClaims).filter(inKeptNamespace)],
  ];
  const highlights = sentences
    .filter(([, objects]) => objects.length > 0)
    .map(([text, objects]) => `${text}: ${formatObjects(objects.map(({ object }) => object))}.`);

  const hasDeleteHooks = current.hooks.some(({ events }) => events.some((event) => event.endsWith("-delete")));
  if (noHooks && hasDeleteHooks) highlights.push("The chart's delete hooks do not run.");
  if (current.hasCrds) highlights.push("The definitions from the chart's crds/ folder stay.");
  highlights.push(`Its history of ${counted(history.length, "revision")} ${keepHistory ? "stays" : "is deleted"}.`);

  return { highlights, notes: ["Helm does not delete what earlier hooks created, or definitions from crds/ folders."] };
}

function partition<T>(all: readonly T[], test: (one: T) => boolean): readonly [readonly T[], readonly T[]] {
  return [all.filter(test), all.filter((one) => !test(one))];
}

const holds = ({ object }: ReleaseObject, other: ReleaseObject): boolean =>
  resourceName(object) === "namespaces" && object.name === other.object.namespace;

function takesAlong(deleted: ReleaseObject, other: ReleaseObject): boolean {
  const { object, live } = deleted;
  const defines = object.kind.kind === "CustomResourceDefinition" && object.name === resourceName(other.object);
  const owners = listAt(other.live, "metadata", "ownerReferences").map((owner) => textAt(owner, "uid"));
  const isOnlyOwner = owners.length === 1 && owners[0] === textAt(live, "metadata", "uid");
  return holds(deleted, other) || defines || isOnlyOwner;
}

function leavesClaims({ object, live }: ReleaseObject): boolean {
  const hasClaims =
    resourceName(object) === "statefulsets.apps" && listAt(live, "spec", "volumeClaimTemplates").length > 0;
  return hasClaims && textAt(live, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted") !== "Delete";
}
