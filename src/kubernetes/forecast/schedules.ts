// Says how often a CronJob runs under its new schedule, or that it is suspended.

import type { V1CronJob } from "@kubernetes/client-node";
import { at, type Kube, textAt } from "../../core/kube/fields.ts";
import { resourceName } from "../../core/kube/kube.ts";
import { countStarts, sampleDays } from "../cron.ts";
import { descriptors, splitZone } from "../cron-in-zone.ts";
import { differs, type Finding, risk, unknown, type Write } from "./finding.ts";

/** A star in place of a minute or an hour gives at least 24 times the runs. */
const largeFactor = 10;

const periods = [
  { name: "day", days: 1 },
  { name: "week", days: 7 },
  { name: "year", days: sampleDays },
] as const;

export function checkSchedule(write: Write): readonly Finding[] {
  const { object, before, after } = write;
  if (resourceName(object) !== "cronjobs.batch" || before === null || after === null) return [];

  const isPaused = isSuspended(after) && !isSuspended(before);
  const says = `${object.name} starts no Job until it is resumed.`;
  const ofPause = isPaused ? [risk(write, { kind: "schedule-pause", level: "low", says })] : [];
  return differs(write, "spec", "schedule") ? [...ofPause, ...compareRuns(write, before, after)] : ofPause;
}

const isSuspended = (cronJob: Kube<V1CronJob>): boolean => at(cronJob, "spec", "suspend") === true;

function compareRuns(write: Write, before: Kube<V1CronJob>, after: Kube<V1CronJob>): readonly Finding[] {
  const { object } = write;
  const now = countRuns(before);
  const next = countRuns(after);
  if (now === null || next === null) return [unknown(write, `The bot can't tell how often ${object.name} will run.`)];
  if (now === next) return [];

  const isWhole = (runs: number, days: number): boolean => (runs * days) % sampleDays === 0;
  const { name, days } = periods.find((one) => isWhole(now, one.days) && isWhole(next, one.days)) ?? periods[2];
  const format = (runs: number): string => formatTimes((runs * days) / sampleDays);

  const says =
    next === 0
      ? `${object.name} never runs again.`
      : `${object.name} runs ${format(next)} a ${name}, now ${format(now)}.`;
  const isDrastic = next === 0 || (now > 0 && next >= largeFactor * now);
  return [risk(write, { kind: "schedule-change", level: isDrastic ? "high" : "low", says })];
}

/** In `sampleDays`. */
function countRuns(cronJob: Kube<V1CronJob>): number | null {
  const { cron } = splitZone(textAt(cronJob, "spec", "schedule"), "");
  const starts = countStarts(descriptors.get(cron) ?? cron);
  return starts === null ? null : starts.perDay * starts.days;
}

function formatTimes(count: number): string {
  return ["never", "once", "twice"][count] ?? `${count} times`;
}
