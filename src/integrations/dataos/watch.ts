// Polls DataOS until a change or a run has finished. After a timeout, reports the last state that it saw.

import { poll } from "../../core/async/poll.ts";
import { digestOf, shortDigest } from "../../core/json/digest.ts";
import type { JsonObject } from "../../core/json/json.ts";
import type { GoalOutcome, Progress } from "../../core/ports/clusters.ts";
import type { Effect } from "../../core/ports/effects.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import type { JsonApi } from "../https/json.ts";
import { findResource, type Runtime, readRuntime } from "./poros.ts";
import { formatRefPhrase, type Ref, refFlags } from "./ref.ts";
import { resourceStatus, runtimeStatus } from "./resource.ts";

export type PollResult = GoalOutcome | ({ readonly kind: "waiting" } & Progress);

export const waitingResult = (message: string, done = 0, total = 1): PollResult => ({
  kind: "waiting",
  message,
  done,
  total,
});

/** The first poll is early, because most changes show at once. Later polls follow dataos-ctl's refresh rate. */
const intervalMs = { firstMs: 100, maxMs: 5_000 };

export function watchByPolling(check: () => Promise<PollResult>): NonNullable<Effect["follow"]> {
  return async (signal, progress, { clock }) => {
    let last = "nothing was asked";
    const outcome = await poll<GoalOutcome>({ clock, signal, intervalMs }, async () => {
      const result = await check();
      if (result.kind !== "waiting") return result;
      if (result.message !== last) progress({ done: result.done, total: result.total, message: result.message });
      last = result.message;
      return null;
    });
    return outcome ?? { kind: "aborted", message: last };
  };
}

interface SettleTarget {
  readonly isDone: (live: JsonObject | null) => boolean;
  /** For a cluster: the number of replicas that must run. */
  readonly replicas?: number | undefined;
  readonly next: (() => Promise<PollResult>) | null;
}

export async function pollSettled(
  api: JsonApi,
  ref: Ref,
  { isDone, replicas, next }: SettleTarget,
): Promise<PollResult> {
  const live = await findResource(api, ref);
  if (isRefusal(live)) return waitingResult(live.message);
  const subject = `The ${formatRefPhrase(ref)}`;
  if (!isDone(live)) return waitingResult(`${subject} is ${live === null ? "not there" : "not as it was approved"}.`);
  const status = resourceStatus(live);
  if (status === "error")
    return {
      kind: "failed",
      message: `${subject} has the status error. Details: \`/ops dataos details ${refFlags(ref)}\``,
    };
  if (status !== "active") return waitingResult(`${subject} has the status ${status || "unknown"}.`);
  if (next !== null) return next();
  if (replicas === undefined) return { kind: "reached", message: `${subject} is active, as it was approved.` };
  const runtime = runtimeStatus(live);
  if (runtime === `running:${replicas}`)
    return { kind: "reached", message: `${subject} runs ${replicasText(replicas)}.` };
  return waitingResult(`${subject} is set to ${replicasText(replicas)}, and its runtime is ${runtime || "unknown"}.`);
}

export const replicasText = (count: number): string => counted(count, "replica");

export const isUnderWay = ({ status }: Runtime): boolean => /^(running|inprogress|pending)/.test(status);

/** Identifies a run by its start time, or else by its pods. Returns "" before the first run. */
export function runIdentity({ started, nodes }: Runtime): string {
  const pods = nodes.map(({ pod }) => pod).sort();
  return started || (pods.length === 0 ? "" : shortDigest(digestOf(pods)));
}

/** `earlier` identifies the previous run, whose result says nothing about this one. */
export function createRunPoller(api: JsonApi, ref: Ref, earlier: string): () => Promise<PollResult> {
  let ownStart = "";
  return async () => {
    const runtime = await readRuntime(api, ref);
    if (isRefusal(runtime)) return waitingResult(runtime.message);
    if ([earlier, ""].includes(runIdentity(runtime))) return waitingResult(`No new run of ${ref.name} has started.`);
    // DataOS shows only the last run, and a later run's success does not count for this one.
    ownStart ||= runtime.started;
    if ([ownStart, ""].includes(runtime.started)) return runStatus(ref, runtime);
    const message = `Another run of ${ref.name} started before the end of this one was seen.`;
    return { kind: "aborted", message: `${message} Details: \`/ops dataos runtime ${refFlags(ref)}\`` };
  };
}

function runStatus(ref: Ref, { status, nodes }: Runtime): PollResult {
  const run = `The run of ${ref.name}`;
  if (status === "succeeded") return { kind: "reached", message: `${run} succeeded.` };
  if (status === "stopped") return { kind: "failed", message: `${run} was stopped.` };
  if (status === "failed" || status === "error") {
    const node = nodes.find(({ phase }) => phase === "failed" || phase === "error");
    return {
      kind: "failed",
      message: `${run} failed${node ? ` in the job ${node.job}` : ""}. Its log: \`/ops dataos log ${refFlags(ref)}\``,
    };
  }
  const done = nodes.filter(({ phase }) => phase === "succeeded").length;
  return waitingResult(
    `${run} is ${status || "unknown"}: ${done} of ${nodes.length} nodes succeeded.`,
    done,
    Math.max(nodes.length, 1),
  );
}
