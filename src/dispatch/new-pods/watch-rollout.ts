// Watches a rollout, and does not take a return to the earlier pod template for its success.

import { canonicalJson } from "../../core/json/digest.ts";
import { fullName, type KubeObject } from "../../core/kube/kube.ts";
import { objectChanges } from "../../core/records/plan.ts";
import type { PodWatches } from "../handling.ts";
import { watchStatefulSet } from "./broken-pod.ts";
import { podTemplate } from "./read.ts";

const templateOf = (workload: KubeObject | null): string => canonicalJson(podTemplate(workload));

export const watchRollout: PodWatches["watchRollout"] = async (cluster, goal, { plan, ...watch }) => {
  const { object } = goal;
  let last: KubeObject | null = null;
  const seen = (workload: KubeObject): void => {
    last = workload;
  };
  const outcome = await (object.kind.kind === "StatefulSet"
    ? watchStatefulSet(cluster, goal, watch, seen)
    : cluster.follow(goal, watch.signal, watch.progress, seen));
  if (outcome.kind !== "reached" || last === null) return outcome;
  const change = objectChanges(plan.changes).findLast((item) => fullName(item.object) === fullName(object));
  if (change === undefined) return outcome;
  // The old pods are still ready, so the status reports a finished rollout as soon as their template is back.
  const now = templateOf(last);
  if (now !== templateOf(change.before) || now === templateOf(change.after)) return outcome;
  const message = `${object.kind.kind} ${object.name} was changed back before this rollout was seen to finish.`;
  return { kind: "aborted", message };
};
