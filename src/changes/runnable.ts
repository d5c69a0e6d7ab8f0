// Asks a plan whether it is meant to run, so that no stage needs to know which kinds of change can say no.

import type { Plan } from "../core/records/plan.ts";
import { checkNoRollback } from "../core/records/sql.ts";
import type { Refusal } from "../core/refusal.ts";

/** Refuses a plan that can be shown as a dry run, but never requested. */
export function checkRunnable({ changes }: Pick<Plan, "changes">): Refusal | null {
  return checkNoRollback(changes);
}
