// Says which requests have so many changes that their steps are counted, and not shown one by one.

import { mapInSlices } from "../async/event-loop.ts";
import type { PreviewedChange } from "./object-change.ts";
import { objectChanges } from "./plan.ts";
import type { Plan } from "./types/plan.ts";
import type { Request, StepRecord } from "./types/request.ts";

const maxListedChanges = 20;

/** The shortest time between two updates of such a request's card that nobody waits for. */
export const largeCardIntervalMs = 3_000;

export const isLargePlan = ({ changes }: Pick<Plan, "changes">): boolean => changes.length > maxListedChanges;

/** Calls a memoized function for each object, in slices, so that code which can't yield finds the results. */
export async function cacheIfLarge(plan: Plan, memoized: (change: PreviewedChange) => unknown): Promise<void> {
  if (isLargePlan(plan)) await mapInSlices(objectChanges(plan.changes), memoized);
}

const ordinaryStates: readonly StepRecord["state"][] = ["intended", "written", "found-done"];

/** Whether a large request runs, and has no news but a write that began or went well. */
export function hasOnlyProgress({ state, plan, execution, says }: Request): boolean {
  if (state !== "executing" || execution === null || !isLargePlan(plan)) return false;
  return execution.steps.findLast((step) => step.says === says && ordinaryStates.includes(step.state)) !== undefined;
}
