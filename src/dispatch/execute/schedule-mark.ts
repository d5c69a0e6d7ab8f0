// Stores the job that marks an executed change in outside systems.

import type { Tx } from "../../core/ports/store.ts";
import type { Request } from "../../core/records/request.ts";
import { isSqlRead } from "../../core/records/sql.ts";
import type { Deps } from "../deps.ts";

/** Runs in the transaction that records the end, so that only recorded changes are marked, and nothing waits for the mark. */
export async function scheduleMark(
  deps: Pick<Deps, "systems" | "clock">,
  tx: Tx,
  { id, plan }: Request,
): Promise<void> {
  if (deps.systems.marks().length === 0 || isSqlRead(plan.changes)) return;
  await tx.jobs.put({ id: `mark:${id}`, kind: "mark", request: id, dueAt: deps.clock.now() });
}
