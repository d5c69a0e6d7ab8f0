// Lists the policy scopes (`Place`) of a changed object, one for each state of its labels.
import { canonicalJson } from "../core/json/digest.ts";
import { at } from "../core/json/json.ts";
import { type KubeObject, labelsOf, type ObjectRef } from "../core/kube/kube.ts";
import { distinctBy } from "../core/lists.ts";
import type { Place } from "../core/policy/policy.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { executorsAskedBy } from "../kubernetes/spark/executor-count.ts";
import { claimsOf, isVolume } from "../kubernetes/volume-claims.ts";

type PlacedChange = Pick<
  PreviewedChange,
  "object" | "operation" | "before" | "after" | "labels" | "liveLabels" | "deploys" | "isHidden"
>;

export function placesOfChange(change: PlacedChange, environment: string): readonly Place[] {
  const { object, operation } = change;
  const hidden = change.isHidden && { isHidden: change.isHidden };
  const claims = isVolume(object) && claimsOf([change.before, change.after]);
  const base = { ...objectPlace(object), environment, operation, ...replicaCounts(change), ...hidden, ...claims };
  const deployed = (change.deploys ?? []).map(
    ({ isRemote, ...place }): Place => ({
      ...(isRemote ? { cluster: "", environment: "" } : { cluster: object.cluster, environment }),
      ...place,
      operation,
      labels: {},
      labelsKnown: false,
    }),
  );
  return [...labelSets(change).map((labels) => ({ ...base, labels })), ...deployed];
}

export function objectPlace(object: ObjectRef): Omit<Place, "labels" | "environment"> {
  const kind = object.kind.group === "" ? object.kind.singular : `${object.kind.singular}.${object.kind.group}`;
  return { cluster: object.cluster, namespace: object.namespace, kind, name: object.name };
}

/**
 * Counts the requested pods: a workload's replicas, an autoscaler's maximum, a job's parallelism or Spark's executors.
 * A deleted object requests none.
 */
function replicaCounts({ object, before, after }: PlacedChange): Pick<Place, "replicas"> {
  const count = (state: KubeObject | null) => executorsAskedBy(object.kind, state) ?? requestedPodCount(state);
  const [countBefore, countAfter] = [count(before), count(after)];
  if (countBefore === null && countAfter === null) return {};
  return { replicas: { before: countBefore ?? 0, after: countAfter ?? 0 } };
}

function requestedPodCount(object: KubeObject | null): number | null {
  const counts = ["replicas", "maxReplicas", "parallelism"].map((field) => at(object ?? undefined, "spec", field));
  const found = counts.filter((count) => typeof count === "number" && Number.isFinite(count));
  return found.length === 0 ? null : Math.max(...found.map(Number));
}

/**
 * The labels before and after both count, even if empty, so relabelling can neither escape nor gain a rule. A
 * subresource such as scale has no labels, so the change supplies those of the object.
 */
function labelSets({ labels, liveLabels, before, after }: PlacedChange): readonly Record<string, string>[] {
  if (labels !== undefined) return [{ ...labels }];
  const states = [before, after].filter((object) => object !== null);
  const sets = states.length === 0 ? [{}] : states.map(labelsOf);
  return distinctBy(liveLabels === undefined ? sets : [...sets, { ...liveLabels }], canonicalJson);
}
