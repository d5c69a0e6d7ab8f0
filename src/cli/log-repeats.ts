// Collapses repeated warnings and errors in the log: one line at first, then one line a minute with the count.
import type { Log, LogFields } from "../core/ports/log.ts";

/** Runs the work after `ms`, unless the process has ended by then. */
export type ScheduleTimer = (ms: number, work: () => void) => void;

const summaryIntervalMs = 60_000;
/** The most distinct faults that are tracked at once. Further ones are always written. */
const maxTrackedFaults = 1_000;

interface Repeats {
  times: number;
  again: () => void;
}

export function withoutRepeats(log: Log, schedule: ScheduleTimer): Log {
  const tracked = new Map<string, Repeats>();
  const scheduleSummary = (key: string): void =>
    schedule(summaryIntervalMs, () => {
      const repeats = tracked.get(key);
      tracked.delete(key);
      if (repeats === undefined || repeats.times === 0) return;
      repeats.again();
      tracked.set(key, { times: 0, again: repeats.again });
      scheduleSummary(key);
    });
  const write = (fault: Fault): void => {
    const { key, level, message, fields } = fault;
    const repeats = key === null ? undefined : tracked.get(key);
    if (repeats !== undefined) {
      repeats.times += 1;
      repeats.again = () => log[level](message, { ...fields, times: repeats.times });
      return;
    }
    log[level](message, fields);
    if (key === null || tracked.size >= maxTrackedFaults) return;
    tracked.set(key, { times: 0, again: () => undefined });
    scheduleSummary(key);
  };
  return {
    ...log,
    warn: (message, fields = {}) => write(toFault("warn", message, fields)),
    error: (message, fields = {}) => write(toFault("error", message, fields)),
  };
}

interface Fault {
  /** Faults with equal keys are repeats; null for a fault that is always written. */
  readonly key: string | null;
  readonly level: "warn" | "error";
  readonly message: string;
  readonly fields: LogFields;
}

/** The fields that say what a fault is about. More specific ids and paths differ between occurrences. */
const subjectFields = ["cluster", "part", "name", "queue", "schedule", "group", "channel", "setting"] as const;

function toFault(level: Fault["level"], message: string, fields: LogFields): Fault {
  const error = fields.error instanceof Error ? fields.error : null;
  // All failures that an unavailable store causes are one fault, wherever they are noticed.
  if (error?.name === "StoreUnavailable")
    return {
      key: withoutNumbers(errorCause(error)),
      level: "error",
      message: "the database does not answer",
      fields: { why: error.message, noticed: message },
    };
  const cause = error === null ? String(fields.why ?? fields.says ?? fields.error ?? "") : errorCause(error);
  // A fault with an id is always written: people were given the id, and it is looked up in the log.
  const isAlwaysWritten = cause === "" || fields.fault !== undefined;
  const subject = subjectFields.map((field) => fields[field] ?? "");
  return {
    key: isAlwaysWritten ? null : JSON.stringify([message, withoutNumbers(cause), subject]),
    level,
    message,
    fields,
  };
}

function errorCause(error: Error): string {
  return error.cause instanceof Error ? errorCause(error.cause) : error.message;
}

/** Durations, process ids and ports do not make a different fault. */
const withoutNumbers = (text: string): string => text.replaceAll(/\d+/g, "#");
