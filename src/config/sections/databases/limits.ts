// Defines the limits of a database's reads and writes.

import * as s from "../../../core/config/settings.ts";
import { mebibyte } from "../../../core/files/read-limited.ts";
import { hourMs } from "../../../core/time/duration.ts";
import { checkThat } from "../../checks.ts";

export function timeLimit<const Default extends string>(description: string, byDefault: Default, maxHours = 1) {
  const plain = s.duration(description);
  const isInRange = (ms: number): boolean => ms > 0 && ms <= maxHours * hourMs;
  const check = checkThat(
    (written) => isInRange(s.readSetting(plain, written)),
    `Write more than 0s, and at most ${maxHours}h.`,
  );
  return s.duration(description, { default: byDefault, check });
}

const times = {
  timeout: timeLimit("The time limit of a request that names none.", "30s"),
  maxTimeout: timeLimit("The longest time limit that a request may name.", "5m"),
};

const longTimes = {
  timeout: timeLimit("The time limit of a request that names none.", "1h", 72),
  maxTimeout: timeLimit("The longest time limit that a request may name.", "12h", 72),
};

const checkTimes = (keys: typeof times | typeof longTimes) =>
  checkThat((written) => {
    const { timeoutMs, maxTimeoutMs } = s.readSetting(s.object("", [], keys), written);
    return timeoutMs <= maxTimeoutMs;
  }, "“timeout” is longer than “maxTimeout”. Set both.");

export const limits = s.optional("No request goes beyond these, whatever the rules allow.", {
  read: s.object(
    "For reads.",
    [],
    {
      ...times,
      maxRows: s.whole("The most rows of a result.", { minimum: 1, maximum: 100_000, default: 10_000 }),
      maxBytes: s.whole("The most bytes of a result.", {
        minimum: 1024,
        maximum: 16 * mebibyte,
        default: 4 * mebibyte,
      }),
    },
    { default: {}, check: checkTimes(times) },
  ),
  write: s.object(
    "For writes.",
    [],
    {
      ...times,
      maxRows: s.whole("The most rows that a write can be approved for.", {
        minimum: 1,
        maximum: 1_000_000_000,
        default: 10_000,
      }),
      lockTimeout: timeLimit("How long a write waits for a lock. Other sessions may queue behind it meanwhile.", "2s"),
    },
    { default: {}, check: checkTimes(times) },
  ),
  long: s.object(
    "For `CONCURRENTLY`, `VACUUM` and writes in batches.",
    [],
    {
      ...longTimes,
      maxLag: s.duration("Batches wait while a standby lags by more than this. `0s`: they never wait.", {
        default: "10s",
      }),
      maxRows: s.whole("The most rows that all batches of a write can be approved for. Without it, `write.maxRows`.", {
        minimum: 1,
        maximum: 1_000_000_000,
      }),
    },
    { check: checkTimes(longTimes) },
  ),
});
