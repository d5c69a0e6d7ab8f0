// Stores a job for each configured report. An existing job stays, so that a missed report is still sent.

import type { Deps } from "../../../dispatch/deps.ts";
import { reportJob } from "./times.ts";

export async function scheduleReports({
  store,
  clock,
  inForce,
}: Pick<Deps, "store" | "clock" | "inForce">): Promise<void> {
  const { reports } = inForce();
  if (reports.length === 0) return;
  await store.transact(async (tx) => {
    for (const report of reports) await tx.jobs.put(reportJob(report, clock.now()));
  });
}
