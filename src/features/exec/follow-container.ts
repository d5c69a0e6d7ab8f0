// Waits for the exit code of a command in a Job or an ephemeral container, and saves its log.
// The cluster holds all that it needs, so any process can take over.

import type { V1Pod } from "@kubernetes/client-node";
import { poll } from "../../core/async/poll.ts";
import type { RequestId } from "../../core/ids.ts";
import { at, type Kube } from "../../core/kube/fields.ts";
import type { Cluster, GoalOutcome, Progress } from "../../core/ports/clusters.ts";
import type { Effect } from "../../core/ports/effects.ts";
import type { CollectedOutput, OutputNote } from "../../core/records/output.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { readSavedResult, saveOutput } from "../../dispatch/api/output.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { ExecutionContext } from "../../dispatch/handling.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { createOutputCollector } from "./collector.ts";
import { type ContainerRun, findContainerRun, readRunJob, readRunLog, readRunPods } from "./container-run.ts";
import { type CommandResult, type ContainerState, goneResult, judgeContainer, judgeJob } from "./container-state.ts";
import { savedOutcome, unknownOutcome } from "./result.ts";

const intervalMs = { firstMs: 250, maxMs: 5_000 };
const logAttempts = 4;

/** The plan's object change starts the command, so this effect sends nothing. */
export function containerEffect(deps: Deps, id: RequestId, execution: ExecutionContext | undefined): Effect {
  return {
    retry: "never",
    readState: async () => ({ stays: "the cluster starts the command" }),
    send: () => Promise.reject(new Error(`${id} has no command to send`)),
    async follow(signal, progress) {
      const saved = await readSavedResult(deps, id);
      if (saved !== null) return savedOutcome(saved);
      const request = await deps.store.requests.get(id);
      const run = request && findContainerRun(request);
      if (run === null || execution === undefined) throw new Error(`${id} has no container to follow`);
      const cluster = requireCluster(execution.clusters, run.object.cluster);
      if (isRefusal(cluster)) return unknownOutcome(cluster.message);
      return follow({ deps, cluster, run }, signal, progress);
    },
  };
}

interface Following {
  readonly deps: Deps;
  readonly cluster: Cluster;
  readonly run: ContainerRun;
}

async function follow(following: Following, signal: AbortSignal, progress: (step: Progress) => void) {
  const { deps, cluster, run } = following;
  let lastSeen = "";
  let output: CollectedOutput | undefined;
  let failedReads = 0;
  const outcome = await poll<GoalOutcome>({ clock: deps.clock, signal, intervalMs }, async () => {
    const { state, pod } = await look(following);
    const hasEnded = typeof state !== "string";
    // The log goes with its pod.
    const isDue = hasEnded || at(pod, "metadata", "deletionTimestamp") !== undefined;
    const log = pod !== undefined && isDue ? await readRunLog(cluster, run, pod) : undefined;
    if (log !== undefined && !isRefusal(log)) output = log;
    if (!hasEnded) {
      if (state !== lastSeen) progress({ done: 0, total: 1, message: state });
      lastSeen = state;
      return null;
    }
    const hasWaited = state.kind === "not-started" || state.isStuck === true;
    const isUnread = isRefusal(log) && (log.code !== "no-logs" || !hasWaited);
    if (isUnread && ++failedReads < logAttempts) return null;
    const isUnexplained =
      state.kind === "lost" ? !hasWaited : at(pod, "status", "reason") === "DeadlineExceeded" && hasWaited;
    const remarks = [
      isUnexplained && lastSeen !== "" && `Last seen: ${lastSeen}.`,
      isUnread && `Its output could not be read: ${log.message}`,
    ];
    const message = [state.message, ...remarks.filter(Boolean)].join(" ");
    const notes = hasWaited ? [] : describeGaps(output, log);
    return signal.aborted
      ? null
      : save(following, { ...state, message, ...(isUnread && { isUnread }) }, { output, notes });
  });
  return outcome ?? unknownOutcome(`No result came within the time limit. Last seen: ${lastSeen || "nothing"}.`);
}

/** `lastRead` is the read after the command's end, and undefined if the pod was gone by then. */
export function describeGaps(
  output: CollectedOutput | undefined,
  lastRead: CollectedOutput | Refusal | undefined,
): readonly OutputNote[] {
  if (output === undefined) return [lastRead === undefined ? "lost" : "unread"];
  return output === lastRead ? ["rotates"] : ["rotates", "read-early"];
}

async function look({ deps, cluster, run }: Following): Promise<{ state: ContainerState; pod?: Kube<V1Pod> }> {
  const unread = ({ message }: Refusal) => ({ state: `Its state can't be read now: ${message}` });
  // The Job is read first. If it had ended by then, no pod can appear afterwards.
  const job = run.isJob ? await readRunJob(cluster, run) : null;
  if (isRefusal(job)) return unread(job);
  const pods = await readRunPods(cluster, run);
  if (isRefusal(pods)) return unread(pods);
  const [pod] = pods;
  if (pod === undefined) return { state: run.isJob ? judgeJob(job) : goneResult("Its pod is gone.") };
  if (pods.length > 1) return { state: goneResult(`Its Job has ${pods.length} pods instead of one.`), pod };
  return { state: judgeContainer(pod, run.container, deps.clock.now()), pod };
}

interface ReadLog {
  readonly output: CollectedOutput | undefined;
  readonly notes: readonly OutputNote[];
}

/** Returns null to try again, since the cluster still has the result. */
async function save({ deps, run }: Following, result: CommandResult, read: ReadLog) {
  const { output = createOutputCollector({}).finish(), notes } = read;
  try {
    await saveOutput(deps, run.request, { output, notes, result, summary: result.message });
    return savedOutcome(result);
  } catch (error) {
    const fields = { request: run.request.id, error: error instanceof Error ? error : undefined };
    deps.log.warn("the output of a command was not saved", fields);
    return null;
  }
}
