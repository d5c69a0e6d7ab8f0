// Reads the backups of each Velero Schedule, and builds the content of a new Backup.

import { joinGaps } from "../../core/gaps.ts";
import { at, isJsonObject, mapAt, textAt } from "../../core/json/json.ts";
import { labelsOf } from "../../core/kube/kube.ts";
import { isFullyListed, type Lister } from "../live/list.ts";
import type { Live } from "../live/live.ts";
import type { Content } from "../live/one-off-object.ts";
import {
  type BackupAttempt,
  type BackupSystem,
  type FoundBackups,
  findNewest,
  objectKey,
  systemLabel,
  timeAt,
  toAttempt,
} from "./system.ts";

const scheduleLabel = "velero.io/schedule-name";

/** A Backup with neither a schedule's label nor ours was made once, and has no RPO to meet. */
export async function veleroSystems(list: Lister): Promise<FoundBackups> {
  const [schedules, backups] = await Promise.all([list("schedules.velero.io"), list("backups.velero.io")]);
  const kept = backups.items.filter((item) => seriesKey(item) !== "" && backupPhase(item) !== "Deleting");
  const series = Map.groupBy(kept, (item) => objectKey(item, seriesKey(item)));
  const toSystem = (source: Live, taken: readonly Live[]): BackupSystem => ({
    name: systemLabel(source) || seriesKey(source) || source.ref.name,
    sources: [source],
    start: null,
    attempts: taken.map(veleroAttempt),
    isWhole: isFullyListed(source, schedules, backups),
    isPaused: at(source.object, "spec", "paused") === true,
  });
  const scheduled = schedules.items.map((item) => ({
    ...toSystem(item, series.get(objectKey(item)) ?? []),
    start: item.ref,
    ...(backupPhase(item) === "FailedValidation" ? { trouble: "Velero rejects the Schedule as invalid." } : {}),
  }));
  const keys = new Set(schedules.items.map((item) => objectKey(item)));
  const others = [...series].filter(([key]) => !keys.has(key)).map(([, taken]) => toSystem(findNewest(taken), taken));
  return { systems: [...scheduled, ...others], ...joinGaps([schedules, backups]) };
}

const seriesKey = (item: Live): string => textAt(item.object, "metadata", "labels", scheduleLabel) || systemLabel(item);
const backupPhase = ({ object }: Live): string => textAt(object, "status", "phase");

function veleroAttempt(backup: Live): BackupAttempt {
  const expiresAt = timeAt(backup.object, "status", "expiration") ?? Number.POSITIVE_INFINITY;
  return { ...toAttempt(backup, timeAt(backup.object, "status", "startTimestamp")), expiresAt };
}

/** Spec and labels as Velero's BackupBuilder.FromSchedule sets them. */
export function veleroBackup({ ref, object }: Live): Content {
  const spec = mapAt(object, "spec", "template");
  const labels = labelsOf(isJsonObject(at(spec, "metadata", "labels")) ? spec : object);
  return { metadata: { labels: { ...labels, [scheduleLabel]: ref.name } }, spec };
}
