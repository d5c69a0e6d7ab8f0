// Tests the texts of durations at the edges where a formatter changes its unit.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  dayMs,
  formatDuration,
  formatDurationArg,
  formatDurationInOneUnit,
  hourMs,
  minuteMs,
  parseDuration,
} from "../../src/core/time/duration.ts";
import {
  formatDurationWithFractions,
  formatKubectlAge,
  formatMinutesToDays,
  formatSecondsToHours,
  formatWholeDaysOrHours,
} from "../../src/core/time/format-age.ts";

test("the units are in milliseconds", () => {
  assert.deepEqual([minuteMs, hourMs, dayMs], [60_000, 3_600_000, 86_400_000]);
});

test("a duration has each unit at most once, the longest first", () => {
  for (const text of ["0s", "45s", "1h30m", "1d12h", "2d3h4m5s"])
    assert.equal(formatDuration(parseDuration(text) ?? 1e9), text);
  for (const text of ["", "90", "h", "1h30", "30m1h", "1h1h", "1.5h", "1h 30m", "5ms", "1h\n"])
    assert.equal(parseDuration(text), null, text);
});

const cases: readonly (readonly [(ms: number) => string, Readonly<Record<string, number>>])[] = [
  [formatDuration, { "0s": -5_000, "1s": 1_999, "1m30s": 90_000, "2h": 2 * hourMs, "1d12h": 36 * hourMs }],
  [formatDurationArg, { "90s": 90_000, "90m": 90 * minuteMs, "48h": 2 * dayMs }],
  [formatDurationWithFractions, { "0.25 ms": 0.25, "1.23 s": 1_234, "1m1s": 61_500 }],
  [
    formatDurationInOneUnit,
    { "0 s": -1, "59 s": 59_999, "1 min": minuteMs, "47 h": 2 * dayMs - 1, "2 days": 2 * dayMs },
  ],
  [formatSecondsToHours, { "1 second": 500, "119 seconds": 119_000, "3 minutes": 150_000, "72 hours": 3 * dayMs }],
  [formatMinutesToDays, { "0 minutes": 59_999, "1 minute": minuteMs, "2 hours": 2 * hourMs, "2 days": 2 * dayMs }],
  [formatWholeDaysOrHours, { "30d": 30 * dayMs, "25h": dayMs + 1 }],
  [
    formatKubectlAge,
    { "<invalid>": -2_000, "119s": 119_000, "5m12s": 312_000, "47h": 47 * hourMs, "2y10d": 740 * dayMs },
  ],
];

for (const [format, expected] of cases) {
  test(`${format.name} writes ${Object.keys(expected).join(", ")}`, () => {
    assert.deepEqual(Object.values(expected).map(format), Object.keys(expected));
  });
}
