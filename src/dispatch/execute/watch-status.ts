// Watches a controller's status until the goal is reached, and gives up early if the controller does not react.

import type { Clock } from "../../core/ports/clock.ts";
import type { Cluster, GoalOutcome, Progress } from "../../core/ports/clusters.ts";
import type { Goal } from "../../core/records/plan.ts";

export interface StatusWatch {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly progress: (step: Progress) => void;
}

const outcomeAt = ({ message, fails }: NonNullable<Progress["waitLimit"]>): GoalOutcome => ({
  kind: fails === true ? "failed" : "aborted",
  message,
});

export async function watchStatus(
  cluster: Pick<Cluster, "follow">,
  goal: Extract<Goal, { kind: "status" }>,
  { clock, signal, progress }: StatusWatch,
): Promise<GoalOutcome> {
  const gaveUp = new AbortController();
  let timer = new AbortController();
  const report = ({ waitLimit, ...step }: Progress): void => {
    timer.abort();
    timer = new AbortController();
    const { signal: movedOn } = timer;
    if (waitLimit !== undefined)
      void clock.wait(waitLimit.ms, movedOn).then(() => movedOn.aborted || gaveUp.abort(outcomeAt(waitLimit)));
    progress(step);
  };
  try {
    const outcome = await cluster.follow(goal, AbortSignal.any([signal, gaveUp.signal]), report);
    const isGivenUp = outcome.kind === "aborted" && gaveUp.signal.aborted;
    return isGivenUp ? gaveUp.signal.reason : outcome;
  } finally {
    timer.abort();
  }
}
