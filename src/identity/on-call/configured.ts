// The on-call schedules of the configuration, each with its keeper.
import type { OnCallConfig } from "../../core/config/config.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import type { OnCall, ShiftSource } from "../../core/ports/on-call.ts";
import { rotation } from "./rotation.ts";
import { makeOnCall, type Schedule } from "./schedules.ts";

/** A rotation is computed, so that it is never too old: it is only laid out anew now and then. */
const rotationAge = { refreshMs: 3_600_000, maxAgeMs: 7_200_000 };

/** `keeperOf`: of schedules that an outside system keeps. */
export function openOnCall(
  config: OnCallConfig,
  keeperOf: (schedule: string) => ShiftSource | null,
  by: { readonly clock: Clock; readonly log: Log },
): OnCall {
  const schedules = config.schedules.map((schedule): Schedule => {
    const { name } = schedule;
    if (schedule.kind === "static") return { name, source: rotation(schedule.rotation), ...rotationAge };
    const source = keeperOf(name);
    if (source === null) throw new Error(`Nothing keeps the on-call schedule ${name}.`);
    return { name, source, refreshMs: schedule.refreshMs, maxAgeMs: schedule.maxAgeMs };
  });
  return makeOnCall(schedules, by);
}
