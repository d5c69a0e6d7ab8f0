// Reads the backups made by CronJobs and plain Jobs that carry the backup label.

import { joinGaps } from "../../core/gaps.ts";
import { at, listAt, textAt } from "../../core/json/json.ts";
import { findCondition } from "../find-condition.ts";
import { isFullyListed, type Lister } from "../live/list.ts";
import type { Live } from "../live/live.ts";
import {
  attemptsFromStatus,
  type BackupAttempt,
  type BackupSystem,
  backupLabel,
  type FoundBackups,
  findNewest,
  objectKey,
  systemLabel,
  timeAt,
  toAttempt,
} from "./system.ts";

const labelSelector = `${backupLabel},${backupLabel}!=`;

/** Each CronJob is its own system, so that one that works never hides one that fails. */
export async function jobSystems(list: Lister): Promise<FoundBackups> {
  const [crons, labelled] = await Promise.all([
    list("cronjobs.batch", { labelSelector }),
    list("jobs.batch", { labelSelector }),
  ]);
  // Jobs do not inherit their CronJob's labels.
  const nearby = await list("jobs.batch", { namespaces: [...new Set(crons.items.map(({ ref }) => ref.namespace))] });
  const owned = Map.groupBy(nearby.items, cronJobUid);
  const uids = new Set(crons.items.map(({ ref }) => ref.uid));
  const plain = Map.groupBy(
    labelled.items.filter((job) => !uids.has(cronJobUid(job))),
    systemKey,
  );
  const toSystem = (source: Live, jobs: readonly Live[]): BackupSystem => ({
    name: systemLabel(source),
    sources: [source],
    start: uids.has(source.ref.uid) ? source.ref : null,
    attempts: [...jobs.map(jobAttempt), ...attemptsFromStatus(source, "lastSuccessfulTime")],
    isWhole: isFullyListed(source, labelled, uids.has(source.ref.uid) ? nearby : crons),
    isPaused: at(source.object, "spec", "suspend") === true,
  });
  const scheduled = new Set(crons.items.map(systemKey));
  return {
    systems: [
      ...crons.items.map((cron) =>
        toSystem(cron, [...(owned.get(cron.ref.uid) ?? []), ...(plain.get(systemKey(cron)) ?? [])]),
      ),
      ...[...plain].filter(([key]) => !scheduled.has(key)).map(([, jobs]) => toSystem(findNewest(jobs), jobs)),
    ],
    ...joinGaps([crons, labelled, nearby]),
  };
}

const systemKey = (live: Live): string => objectKey(live, systemLabel(live));

function cronJobUid({ object }: Live): string {
  const owner = listAt(object, "metadata", "ownerReferences").find((ref) => textAt(ref, "kind") === "CronJob");
  return textAt(owner, "uid");
}

function jobAttempt(job: Live): BackupAttempt {
  const failed = findCondition(job.object, "Failed");
  return toAttempt(job, timeAt(job.object, "status", "completionTime") ?? timeAt(failed, "lastTransitionTime"));
}
