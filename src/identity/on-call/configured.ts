// Opens the configured on-call schedules, each with its source of shifts.
// Rules can depend on who is on call, and an outside calendar is only as trustworthy as its editors.
import type { OnCallConfig } from "../../core/config/config.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import type { OnCall, ShiftSource } from "../../core/ports/on-call.ts";
import { hourMs } from "../../core/time/duration.ts";
import { rotationSource } from "./rotation.ts";
import { makeOnCall, type Schedule } from "./schedules.ts";

/** A rotation is computed, so it is never stale. It is only recomputed now and then. */
const rotationAge = { refreshMs: hourMs, maxAgeMs: 7_200_000 };

/** `findSource` returns the source of a schedule that an outside system provides. */
export function openOnCall(
  config: OnCallConfig,
  findSource: (schedule: string) => ShiftSource | null,
  deps: { readonly clock: Clock; readonly log: Log },
): OnCall {
  const schedules = config.schedules.map((schedule): Schedule => {
    const { name } = schedule;
    if (schedule.kind === "static") return { name, source: rotationSource(schedule.rotation), ...rotationAge };
    const source = findSource(name);
    if (source === null) throw new Error(`Nothing keeps the on-call schedule ${name}.`);
    return { name, source, refreshMs: schedule.refreshMs, maxAgeMs: schedule.maxAgeMs };
  });
  return makeOnCall(schedules, deps);
}
