// Reads a container's log from the cluster, for a pod or for the least healthy pod of a workload.

import { at, type Json, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import { containerStatuses, listContainers } from "../../../core/kube/containers.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster, Clusters, LogText } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import type { Period } from "../../../core/time/period.ts";
import { rolloutHash } from "../../../kubernetes/argo-rollout.ts";
import { readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { isRollout, readReferred } from "../../../kubernetes/live/rollouts.ts";
import { selectorText } from "../../../kubernetes/selectors/text.ts";

/** The number of lines read by default. */
export const defaultTail = 200;
/** More lines are read from a program that failed, because stack traces and shutdown notices may follow its error. */
const tailAfterFailure = 1_000;
/** The most bytes that one answer reads. The answer says when there is more. */
const limitBytes = 1_000_000;

export interface LiveLog {
  readonly pod: string;
  readonly others: number;
  readonly log: LogText;
  /** Names the pod's other containers that have restarted. Empty if none has. */
  readonly restartNote?: string;
  /** The program that wrote the log ended with an error. */
  readonly hasFailed: boolean;
  /** When the container run that wrote the log began, in ms. Absent if unknown. */
  readonly startedAt?: number;
}

interface Args {
  readonly target: ObjectRef;
  readonly period: Period;
  readonly grep: string | undefined;
  readonly previous: boolean;
  readonly container: string | undefined;
  readonly tail: number | undefined;
  /** Whether the policy would allow the same command with this `--container`. */
  readonly mayName: (container: string) => Promise<boolean>;
}

export async function readLiveLog(clusters: Clusters, args: Args): Promise<LiveLog | Refusal> {
  const cluster = requireCluster(clusters, args.target.cluster);
  if (isRefusal(cluster)) return cluster;
  const pods = await listPods(cluster, args.target, clusters);
  if (isRefusal(pods)) return pods;
  const byRestarts = (a: KubeObject, b: KubeObject) =>
    restartCount(b, args.container) - restartCount(a, args.container);
  const [pod] = pods.toSorted(args.previous ? byRestarts : byProblemScore);
  if (pod === undefined)
    return refuse(
      "no-logs",
      `${fullName(args.target)} has no pods, so no log.`,
      `Its events: \`/ops events ${fullName(args.target)}\``,
    );
  const container = args.container ?? (await chooseContainer(pod, args));
  const restartNote = formatOtherRestarts(pod, container);
  const names = containerNames(pod);
  if (!names.includes(container))
    return refuse(
      "bad-argument",
      `${textAt(pod, "metadata", "name")} has no container “${container}”.`,
      `Its containers: ${names.join(", ")}`,
    );
  if (args.previous && restartCount(pod, container) === 0) {
    return refuse(
      "no-logs",
      `Container ${container} of ${textAt(pod, "metadata", "name")} has not restarted, so it has no earlier log. ${restartNote}`.trim(),
      `Its current log: \`/ops logs ${fullName(args.target)}\``,
    );
  }
  const hasFailed = endedWithError(pod, container, args);
  const { fromMs, untilMs, now } = args.period;
  const log = await cluster.logs({
    namespace: textAt(pod, "metadata", "namespace"),
    pod: textAt(pod, "metadata", "name"),
    container,
    previous: args.previous,
    tailLines: args.grep === undefined ? (args.tail ?? (hasFailed ? tailAfterFailure : defaultTail)) : 5000,
    limitBytes,
    ...(fromMs === 0 ? {} : { sinceSeconds: Math.max(1, Math.ceil((now - fromMs) / 1000)) }),
    ...(untilMs < now ? { untilMs } : {}),
  });
  if (isRefusal(log)) return log.code === "no-logs" ? { ...log, message: `${log.message} ${restartNote}`.trim() } : log;
  const run = { ...args, previous: args.previous && log.isLatestRun !== true };
  return {
    pod: textAt(pod, "metadata", "name"),
    others: pods.length - 1,
    log,
    restartNote,
    hasFailed: endedWithError(pod, container, run),
    ...containerStart(pod, container, run),
  };
}

/** A container that waits to be restarted still has the log of its last run. */
function containerStart(pod: KubeObject, container: string, { previous }: Args): Pick<LiveLog, "startedAt"> {
  const status = containerStatuses(pod, "all").find((entry) => textAt(entry, "name") === container);
  const current = textAt(status, "state", "running", "startedAt") || textAt(status, "state", "terminated", "startedAt");
  const last = textAt(status, "lastState", "terminated", "startedAt");
  const startedAt = Date.parse(previous ? last : current || last);
  return Number.isNaN(startedAt) ? {} : { startedAt };
}

async function listPods(
  cluster: Cluster,
  object: ObjectRef,
  clusters: Parameters<typeof readLive>[0],
): Promise<readonly KubeObject[] | Refusal> {
  const live = await readLive(clusters, object);
  if (isRefusal(live)) return live;
  if (object.kind.kind === "Pod") return [live.object];
  const kind = await cluster.kindOf("pods");
  if (isRefusal(kind)) return kind;
  // A Rollout may leave its selector to the Deployment in its workloadRef.
  const referred = at(live.object, "spec", "selector") === undefined ? await readReferred(clusters, live) : null;
  if (isRefusal(referred)) return referred;
  const labelSelector = selectorText(at((referred ?? live).object, "spec", "selector"));
  const list = await cluster.list({ kind, namespace: object.namespace, labelSelector, limit: 500 });
  if (isRefusal(list)) return list;
  return isRollout(object) ? list.items.filter((pod) => belongsToRollout(pod, object)) : list.items;
}

/** Checks the pod's owner, because a Rollout's selector also matches the pods of its Deployment and of Experiments. */
function belongsToRollout(pod: KubeObject, { name }: ObjectRef): boolean {
  const replicaSetName = `${name}-${textAt(pod, "metadata", "labels", rolloutHash)}`;
  return listAt(pod, "metadata", "ownerReferences").some((owner) => textAt(owner, "name") === replicaSetName);
}

function containerNames(pod: KubeObject): readonly string[] {
  return listContainers(pod.spec, "all").map((container) => textAt(container, "name"));
}

/** With --previous, takes the container that crashed last if the default one has no earlier run. */
async function chooseContainer(pod: KubeObject, { previous, mayName }: Args): Promise<string> {
  const usual = defaultContainer(pod);
  const [crashed] = restartedContainers(pod);
  if (!previous || crashed === undefined || restartCount(pod, usual) > 0) return usual;
  return (await mayName(crashed)) ? crashed : usual;
}

/** The one that ended last comes first. */
function restartedContainers(pod: KubeObject): readonly string[] {
  const endOf = (status: Json) => textAt(status, "lastState", "terminated", "finishedAt");
  return containerStatuses(pod, "app-first")
    .filter((status) => numberAt(status, 0, "restartCount") > 0)
    .toSorted((a, b) => endOf(b).localeCompare(endOf(a)))
    .map((status) => textAt(status, "name"));
}

function formatOtherRestarts(pod: KubeObject, shown: string): string {
  return restartedContainers(pod)
    .filter((name) => name !== shown)
    .map((name) => `Container ${name} has ${counted(restartCount(pod, name), "restart")}: see --container ${name}.`)
    .join(" ");
}

/** Chooses as kubectl does: the container in the default-container annotation, or else the first. */
function defaultContainer(pod: KubeObject): string {
  const annotated = textAt(pod, "metadata", "annotations", "kubectl.kubernetes.io/default-container");
  return annotated !== "" ? annotated : (containerNames(pod)[0] ?? "");
}

function byProblemScore(a: KubeObject, b: KubeObject): number {
  return (
    problemScore(b) - problemScore(a) ||
    textAt(b, "metadata", "creationTimestamp").localeCompare(textAt(a, "metadata", "creationTimestamp"))
  );
}

function problemScore(pod: KubeObject): number {
  const unready = listAt(pod, "status", "containerStatuses").some((status) => at(status, "ready") !== true);
  return (unready ? 1_000_000 : 0) + restartCount(pod);
}

/** SIGKILL (137) and SIGTERM (143) come from outside, so an error in the log is not why the container ended. */
const noErrorCodes = [0, 137, 143];

/** While a container waits for its next start, its log is that of the run before. */
function endedWithError(pod: KubeObject, container: string, { previous }: Args): boolean {
  const status = containerStatuses(pod, "app-first").find((entry) => textAt(entry, "name") === container);
  const state = previous || at(status, "state", "waiting") !== undefined ? "lastState" : "state";
  return !noErrorCodes.includes(numberAt(status, 0, state, "terminated", "exitCode"));
}

/** Counts the restarts of one container, or of all containers of the pod. */
function restartCount(pod: KubeObject, container?: string): number {
  return containerStatuses(pod, "app-first")
    .filter((status) => container === undefined || textAt(status, "name") === container)
    .reduce<number>((sum, status) => sum + numberAt(status, 0, "restartCount"), 0);
}
