// Records the scheduled runs of the demo's healthy CronJobs. The sample cluster has no controller that starts them.
import { dayMs } from "../src/core/time/duration.ts";
import { nextStartIn } from "../src/kubernetes/cron-in-zone.ts";
import { asString, at } from "./cluster/json.ts";
import { apiTime } from "./cluster/object.ts";
import type { ObjectAccess } from "./cluster/objects.ts";

/** The others have Jobs whose results the demo's stories are about. */
const healthy = ["shop/invoices", "data/warehouse-backup", "reporting/revenue-report"];
/** A watch reports a start as missed after two minutes. */
const everyMs = 30_000;

export function recordNightlyRuns(objects: ObjectAccess, nowMs: number): void {
  for (const cron of objects.list("CronJob")) {
    const { namespace = "", name } = cron.metadata;
    if (!healthy.includes(`${namespace}/${name}`) || at(cron, "spec", "suspend") === true) continue;
    const due = nextStartIn(asString(at(cron, "spec", "schedule")), "UTC", nowMs - dayMs);
    if (due === null || due > nowMs || at(cron, "status", "lastScheduleTime") === apiTime(due)) continue;
    const times = { lastScheduleTime: apiTime(due), lastSuccessfulTime: apiTime(due) };
    objects.editStatus({ kind: "CronJob", namespace, name }, times, "kube-controller-manager");
  }
}

/** Returns the function that stops it. */
export function startNightlyRuns(objects: ObjectAccess): () => void {
  const record = (): void => recordNightlyRuns(objects, Date.now());
  record();
  const timer = setInterval(record, everyMs);
  return () => clearInterval(timer);
}
