// Computes the next start of a controller's schedule in its time zone. Source: robfig/cron v3, parser.go and spec.go.
import { dayMs, hourMs, minuteMs } from "../core/time/duration.ts";
import { firstMomentAt, isZone, wallTimeAt } from "../core/time/zone.ts";
import { maxDays, nextStart } from "./cron.ts";

export const descriptors: ReadonlyMap<string, string> = new Map([
  ["@yearly", "0 0 1 1 *"],
  ["@annually", "0 0 1 1 *"],
  ["@monthly", "0 0 1 * *"],
  ["@weekly", "0 0 * * 0"],
  ["@daily", "0 0 * * *"],
  ["@midnight", "0 0 * * *"],
  ["@hourly", "0 * * * *"],
]);

/** Splits off `CRON_TZ=ZONE`, which wins over the zone of the object. `zone` is "" where neither names one. */
export function splitZone(schedule: string, defaultZone: string): { readonly cron: string; readonly zone: string } {
  const [, zone = defaultZone, cron = schedule] = /^(?:CRON_)?TZ=(\S+)\s+(.*)$/s.exec(schedule.trim()) ?? [];
  return { cron: cron.trim(), zone };
}

/**
 * Like `nextStart`, in a zone, and also for `@daily` and `@every 90m`. A time that the clocks skip has no start. For a
 * time that occurs twice, only the first start is certain.
 */
export function nextStartIn(cron: string, zone: string, afterMs: number): number | null {
  if (cron.startsWith("@every ")) return intervalAfter(cron.slice("@every ".length), afterMs);
  if (!isZone(zone)) return null;
  const next = (wall: number) => nextStart(descriptors.get(cron) ?? cron, wall);
  const from = wallTimeAt(afterMs, zone);
  for (let wall = next(from); wall !== null && wall - from <= maxDays * dayMs; wall = next(wall)) {
    const moment = firstMomentAt(wall, zone);
    if (moment > afterMs && wallTimeAt(moment, zone) === wall) return moment;
  }
  return null;
}

/** `text` is a duration of Go. */
function intervalAfter(text: string, afterMs: number): number | null {
  const [, hours = 0, minutes = 0, seconds = 0] = /^(?:([\d.]+)h)?(?:([\d.]+)m)?(?:([\d.]+)s)?$/.exec(text) ?? [];
  const ms = Number(hours) * hourMs + Number(minutes) * minuteMs + Number(seconds) * 1_000;
  return ms > 0 ? afterMs + ms : null;
}
