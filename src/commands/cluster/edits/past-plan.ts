// Reads the plan of an earlier request, for an undo that takes its old values from there.

import type { PastChanges } from "../../../core/ports/past-changes.ts";
import type { Plan } from "../../../core/records/plan.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";

/** A private incident's request is found only in that incident, or once its undo is approved. */
export async function readPastPlan(
  pastChanges: PastChanges,
  request: string,
  { incident, approved }: CommandContext,
): Promise<Plan | undefined> {
  const past = await pastChanges.get(request);
  return [undefined, incident?.id].includes(past?.privateTo) || approved !== undefined ? past?.plan : undefined;
}
