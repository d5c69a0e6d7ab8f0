// Finds the work that a drain ends for good: approved commands, and Jobs that have no try left.

import { hiddenName } from "../../../changes/hidden-change.ts";
import { at, type Json, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import {
  commandContainerPattern,
  commandLabel,
  ephemeralContainerName,
  isCommandPod,
} from "../../../core/kube/command-pods.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { isFinished } from "../../../kubernetes/drain.ts";
import { controllerReference } from "../../../kubernetes/gitops/claimed-owners.ts";
import { type IsHidden, podTitle } from "./pod-names.ts";
import { namespacedName } from "./pods-on-node.ts";

/** By `namespace/name`. A Job that could not be read is null. */
export type Jobs = ReadonlyMap<string, KubeObject | null>;

export interface EndedWork {
  readonly messages: readonly string[];
  /** Pods that may get no successor although they have a controller, as `namespace/name`. */
  readonly notReplaced: ReadonlySet<string>;
}

/** Empty unless the pod still works for a Job. */
function jobOf(pod: KubeObject): string {
  const owner = controllerReference(pod);
  const isJob = textAt(owner, "kind") === "Job" && textAt(owner, "apiVersion") === "batch/v1";
  return isJob && !isFinished(pod) ? `${textAt(pod, "metadata", "namespace")}/${textAt(owner, "name")}` : "";
}

/** Never refuses: a drain needs no right to read Jobs. */
export async function readJobs(cluster: Cluster, pods: readonly KubeObject[]): Promise<Jobs> {
  const jobs = new Map<string, KubeObject | null>();
  for (const key of new Set(pods.map(jobOf).filter(Boolean))) {
    const [namespace = "", name = ""] = key.split("/");
    const kind = await cluster.kindOfManifest("batch/v1", "Job");
    const job = isRefusal(kind) ? kind : await cluster.read({ cluster: cluster.info.name, kind, namespace, name });
    jobs.set(key, isRefusal(job) ? null : job);
  }
  return jobs;
}

export function findEndedWork(evicted: readonly KubeObject[], jobs: Jobs, isHidden: IsHidden): EndedWork {
  const commands = evicted.flatMap((pod) =>
    runningRequests(pod).map(
      (id) =>
        `Pod ${podTitle(pod, isHidden)} runs the command of ${id}. The eviction ends it, and it is not started again.`,
    ),
  );
  const failing = [...jobs].flatMap(([name, job]) => {
    const pods = evicted.filter((pod) => jobOf(pod) === name && !isCommandPod(pod));
    if (pods.length === 0 || (job !== null && hasTriesLeft(job, pods))) return [];
    const why = job === null ? "could not be read, and may have no try left" : "has no try left";
    const title = pods.every(isHidden) ? hiddenName : name;
    return {
      pods,
      message: `Job ${title} ${why} after this eviction. Work that it has not finished then stays undone.`,
    };
  });
  const last = [
    ...evicted.filter((pod) => isCommandPod(pod) || isFinished(pod)),
    ...failing.flatMap(({ pods }) => pods),
  ];
  return {
    messages: [...commands, ...failing.map(({ message }) => message)],
    notReplaced: new Set(last.map(namespacedName)),
  };
}

function runningRequests(pod: KubeObject): readonly string[] {
  if (isFinished(pod)) return [];
  if (isCommandPod(pod)) return [textAt(pod, "metadata", "labels", commandLabel)];
  return listAt(pod, "status", "ephemeralContainerStatuses")
    .filter((status) => at(status, "state", "terminated") === undefined)
    .map((status) => textAt(status, "name"))
    .filter((name) => commandContainerPattern.test(name))
    .map((name) => name.slice(ephemeralContainerName("").length));
}

/** An evicted pod counts as a failed try, unless a rule says otherwise (kubernetes pkg/controller/job). */
function hasTriesLeft(job: KubeObject, evicted: readonly KubeObject[]): boolean {
  const action = textAt(listAt(job, "spec", "podFailurePolicy", "rules").find(matchesEviction), "action") || "Count";
  if (action !== "Count") return action === "Ignore";
  const perIndex = numberAt(job, Number.POSITIVE_INFINITY, "spec", "backoffLimitPerIndex");
  const failures = (pod: KubeObject) =>
    Number(textAt(pod, "metadata", "annotations", "batch.kubernetes.io/job-index-failure-count"));
  const total = numberAt(job, 0, "status", "failed") + evicted.length;
  return total <= numberAt(job, 6, "spec", "backoffLimit") && evicted.every((pod) => failures(pod) < perIndex);
}

/** Of SIGKILL and SIGTERM. Which one ends the program is not known, so a rule must ignore both to save the Job. */
const signalCodes = [137, 143];

function matchesEviction(rule: Json): boolean {
  const codes = at(rule, "onExitCodes");
  if (codes === undefined || codes === null)
    return listAt(rule, "onPodConditions").some(
      (condition) => at(condition, "type") === "DisruptionTarget" && at(condition, "status") !== "False",
    );
  const matches = (code: number) => listAt(codes, "values").includes(code) === (at(codes, "operator") === "In");
  return at(rule, "action") === "Ignore" ? signalCodes.every(matches) : signalCodes.some(matches);
}
