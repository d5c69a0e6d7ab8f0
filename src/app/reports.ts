// A job for each report of the accepted configuration; one that is there already stays, with what it missed.
import type { Store } from "../core/ports/store.ts";
import { reportJob } from "../features/checks/reports/times.ts";
import type { Base } from "./base.ts";

export async function scheduleReports(
  { clock, inForce }: Pick<Base, "clock" | "inForce">,
  store: Store,
): Promise<void> {
  const { reports } = inForce();
  if (reports.length === 0) return;
  await store.transact(async (tx) => {
    for (const report of reports) await tx.jobs.put(reportJob(report, clock.now()));
  });
}
