// Reads a script's `lock_timeout` and `statement_timeout`, which can only shorten the request's limits.

import { getOwn } from "../../../../core/get-own.ts";
import { isRefusal, type Refusal } from "../../../../core/refusal.ts";
import { readLockTimeoutMs } from "../../../../core/sql/database-reads.ts";
import type { SqlSet } from "../../../../core/sql/frame.ts";
import type { SqlInput } from "../../../../core/sql/input.ts";
import { dayMs, formatDuration, hourMs, minuteMs } from "../../../../core/time/duration.ts";
import { refuseChange, refuseSet, setValue } from "./settings.ts";

type Timeouts = Pick<SqlInput, "lockTimeoutMs" | "statementTimeoutMs">;

export function chooseTimeouts(sets: readonly SqlSet[], input: SqlInput): Timeouts | Refusal {
  const named = (name: string) => sets.filter((set) => set.name === name && set.place !== "after");
  const lockLimitMs = input.lockTimeoutMs ?? readLockTimeoutMs;
  const lockTimeoutMs = chooseTimeout(named("lock_timeout"), lockLimitMs, "Lower it, or leave it out.");
  if (isRefusal(lockTimeoutMs)) return lockTimeoutMs;
  const statementTimeoutMs = chooseTimeout(named("statement_timeout"), input.timeoutMs, "Use --timeout for more time.");
  if (isRefusal(statementTimeoutMs)) return statementTimeoutMs;
  return { ...(lockTimeoutMs > 0 && { lockTimeoutMs }), ...(statementTimeoutMs > 0 && { statementTimeoutMs }) };
}

/** 0: the script wants no limit of its own. */
function chooseTimeout(sets: readonly SqlSet[], limitMs: number, hint: string): number | Refusal {
  let chosenMs = 0;
  for (const set of sets) {
    const ms = parseMs(setValue(set) ?? "0");
    if (ms === null) return refuseSet(set, "the bot can't read its value", "Write it as in '500ms', '2s' or '1min'.");
    if (ms > limitMs) return refuseSet(set, `this request's limit is ${formatDuration(limitMs)}`, hint);
    if (set.place === "between" && chosenMs > 0 && ms !== chosenMs) return refuseChange(set);
    chosenMs = ms;
  }
  return chosenMs;
}

const unitMs = { ms: 1, s: 1_000, min: minuteMs, h: hourMs, d: dayMs };

/** The server reads a number with a leading 0 as octal, so that is not taken. */
function parseMs(text: string): number | null {
  const [, number, unit = "ms"] = /^((?:0|[1-9]\d*)(?:\.\d+)?) *([a-z]+)?$/.exec(text.trim()) ?? [];
  const factor = getOwn(unitMs, unit);
  return number === undefined || factor === undefined ? null : Math.round(Number(number) * factor);
}
