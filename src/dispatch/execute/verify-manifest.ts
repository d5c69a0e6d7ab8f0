// Watches the goals of a manifest together, and stops at the first one that fails.

import { rolloutTimeoutMs } from "../../changes/drafts/change.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { Goal } from "../../core/records/plan.ts";
import { summarizeManifest, type Watched } from "./verify-summary.ts";

interface ManifestWatch {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly watch: (goal: Goal, index: number, signal: AbortSignal) => Promise<GoalOutcome>;
  /** The message of a goal's last progress. */
  readonly lastSeen: (index: number) => string | undefined;
  /** The checks that follow the goals. */
  readonly afterwards: (outcomes: readonly GoalOutcome[], signal: AbortSignal) => Promise<readonly GoalOutcome[]>;
}

const waitsForEnd = (goal: Goal): boolean =>
  goal.kind === "complete" || (goal.kind === "status" && goal.expected.until === "ended");

export async function verifyManifest(goals: readonly Goal[], options: ManifestWatch): Promise<readonly GoalOutcome[]> {
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);

  const watches = goals.map(async (goal, index): Promise<Watched> => {
    // Reading an object back takes one call, and its answer belongs in the result.
    const own = goal.kind === "present" ? options.signal : signal;
    const outcome = await options.watch(goal, index, own);
    if (outcome.kind === "failed") stop.abort();

    // The goal of the restarts says itself which of them are missing.
    if (outcome.kind !== "aborted" || !own.aborted || goal.kind === "config") return { goal, outcome };
    return { goal, outcome: { ...outcome, message: options.lastSeen(index) ?? outcome.message }, isUnfinished: true };
  });

  // A Job may take hours. A rollout that waits for it gets its usual time afterwards, and no more.
  const runs = goals.flatMap((goal, index) => (waitsForEnd(goal) ? [watches[index]] : []));
  if (runs.length > 0)
    void Promise.allSettled(runs)
      .then(() => options.clock.wait(rolloutTimeoutMs, signal))
      .then(() => stop.abort());

  try {
    return await options.afterwards(summarizeManifest(await Promise.all(watches)), signal);
  } finally {
    stop.abort();
  }
}
