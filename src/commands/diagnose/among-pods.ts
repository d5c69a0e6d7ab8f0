// Pods that show the same sign are one finding, on the workload that they are of.

import { kept } from "../../core/async/kept.ts";
import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { workloadState } from "../../kubernetes/health.ts";
import { conditionOf } from "./conditions.ts";
import type { Finding } from "./finding.ts";
import { type Named, nameOf } from "./named.ts";
import { isOverAndDone } from "./over.ts";
import { earliest, momentAt } from "./times.ts";
import { firstSeen, type World } from "./world.ts";

/** The same sign in several pods: what is equal in `key` is one. */
export interface Group<S> {
  readonly workload: KubeObject;
  readonly pods: readonly KubeObject[];
  /** Of the first pod by name. */
  readonly sign: S;
  readonly since: number | null;
}

interface Sign {
  readonly key: string;
  readonly since: number | null;
}

export function amongPods<S extends Sign>(world: World, sign: (pod: KubeObject) => S | null): readonly Group<S>[] {
  const groups = new Map<string, { workload: KubeObject; pods: KubeObject[]; signs: S[] }>();
  for (const pod of podsThatCount(world)) {
    const shown = sign(pod);
    if (shown === null) continue;
    const workload = world.workload(pod);
    const key = `${textAt(workload, "metadata", "uid")} ${shown.key}`;
    const group = groups.get(key) ?? { workload, pods: [], signs: [] };
    group.pods.push(pod);
    group.signs.push(shown);
    groups.set(key, group);
  }
  return [...groups.values()].flatMap(({ workload, pods, signs }) => {
    const [first] = signs;
    return first === undefined
      ? []
      : [{ workload, pods, sign: first, since: earliest(signs.map(({ since }) => since)) }];
  });
}

/** What every finding among pods has in common. */
export const onWorkload = ({ workload, pods, since }: Group<Sign>): Pick<Finding, "object" | "since" | "harmed"> => ({
  object: nameOf(workload),
  since,
  harmed: pods.map(nameOf),
});

/** “2 of 4 pods” or “its pod”. */
export function countOf(world: World, { workload, pods }: Group<Sign>): string {
  const all = world.pods(workload).filter(isWanted).length;
  if (all <= 1) return "its pod";
  return pods.length >= all ? `all ${all} pods` : `${pods.length} of ${all} pods`;
}

/** Neither finished nor on its way out. What failed as a whole is replaced by its controller, and only a Job counts it. */
export const isWanted = (pod: KubeObject): boolean =>
  textAt(pod, "metadata", "deletionTimestamp") === "" &&
  textAt(pod, "status", "phase") !== "Succeeded" &&
  (textAt(pod, "status", "phase") !== "Failed" ||
    ["", "Job"].includes(textAt(pod, "metadata", "ownerReferences", 0, "kind")));

const podsThatCount = kept((world: World) => world.all("Pod").filter((pod) => !isOverAndDone(world, pod)));

/** The workload has fewer ready pods than it wants; nothing makes up for a pod that stands alone. */
export function isShort(workload: KubeObject): boolean {
  if (!["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"].includes(textAt(workload, "kind"))) return true;
  const { ready, desired } = workloadState(workload);
  return ready < desired;
}

/** When a pod began to be in trouble: the first of the events with these reasons, else when it stopped being ready. */
export function troubledSince(world: World, pod: KubeObject, reasons: readonly string[]): number | null {
  const told = world.events(nameOf(pod)).filter((event) => reasons.includes(textAt(event, "reason")));
  const ready = conditionOf(pod, "Ready");
  return earliest([
    ...told.map(firstSeen),
    textAt(ready, "status") === "True" ? null : momentAt(ready, "lastTransitionTime"),
  ]);
}

export const namedIn = (object: KubeObject, kind: string, name: string): Named => ({
  ...{ kind, name },
  namespace: textAt(object, "metadata", "namespace"),
});
