// Tests when schedules fire on the daylight saving days of 2026. All instants are in UTC.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isCalendarDay, nextTime } from "../../../src/core/cron/times.ts";
import { undoTime } from "../../../src/core/cron/undo-time.ts";

const [berlin, newYork, lordHowe] = ["Europe/Berlin", "America/New_York", "Australia/Lord_Howe"];
const at = (text: string): number => Date.parse(`2026-${text}Z`);
const timing = (zone: string, cron: string, backAtMinute: number | null = null) => ({
  zone,
  cron,
  backAtMinute,
  words: "",
});

for (const [zone, cron, moments] of [
  [berlin, "30 2 * * *", "03-28T01:30 03-29T01:00 03-30T00:30"],
  [berlin, "15,45 2 * * *", "03-28T01:45 03-29T01:00 03-30T00:15"],
  [berlin, "0 1-3 * * *", "03-29T00:00 03-29T01:00 03-29T23:00"],
  [berlin, "30 * * * *", "03-29T00:30 03-29T01:30 03-29T02:30"],
  [berlin, "30 2 * * *", "10-24T00:30 10-25T00:30 10-26T01:30"],
  [berlin, "0 1-3 * * *", "10-24T23:00 10-25T00:00 10-25T02:00"],
  [berlin, "*/30 * * * *", "10-25T00:00 10-25T00:30 10-25T01:00 10-25T01:30 10-25T02:00"],
  [berlin, "0 * * * 1", "10-19T21:00 10-25T23:00"],
  [newYork, "15,45 2 * * *", "03-07T07:45 03-08T07:00 03-09T06:15"],
  [newYork, "30 1 * * *", "10-31T05:30 11-01T05:30 11-02T06:30"],
  [newYork, "0 * * * *", "11-01T04:00 11-01T05:00 11-01T06:00 11-01T07:00"],
  [lordHowe, "15,45 2 * * *", "10-02T16:15 10-03T15:30 10-03T15:45 10-04T15:15"],
  [lordHowe, "45 1 * * *", "04-03T14:45 04-04T14:45 04-05T15:15"],
  [lordHowe, "*/15 * * * *", "04-04T14:45 04-04T15:00 04-04T15:15 04-04T15:30"],
  [lordHowe, "0 * * * *", "04-04T14:00 04-04T15:30 04-04T16:30"],
] as const)
  test(`${cron} in ${zone} acts at ${moments}, from whenever it is asked`, () => {
    const all = moments.split(" ").map(at);
    for (const [index, next] of all.slice(1).entries()) {
      const soonAfter = [0, 0.5, 20, 30, 45, 60, 90].map((minutes) => (all[index] ?? 0) + minutes * 60_000);
      for (const from of [...soonAfter.filter((ms) => ms < next), next - 1])
        assert.equal(nextTime(timing(zone, cron), from), next, new Date(from).toISOString());
    }
  });

for (const [what, cron, minute, started, back] of [
  ["on the same day", "30 1 * * *", 360, "01-05T00:30", "01-05T05:00"],
  ["after a short night", "0 22 * * *", 360, "03-28T21:00", "03-29T04:00"],
  ["when the gap ends", "0 1 * * *", 150, "03-29T00:00", "03-29T01:00"],
  ["at once where all its time is skipped", "15 2 * * *", 165, "03-29T01:00", "03-29T01:00"],
  ["the next day where it starts after the gap", "0 3 * * *", 150, "03-29T01:00", "03-30T00:30"],
  ["in the first of a double hour", "0 1 * * *", 150, "10-24T23:00", "10-25T00:30"],
] as const)
  test(`it is undone ${what}`, () => assert.equal(undoTime(timing(berlin, cron, minute), at(started)), at(back)));

test("what never comes has no next time, and what stays has no end", () => {
  assert.equal(nextTime(timing(berlin, "0 0 31 2 *"), at("01-01T00:00")), null);
  assert.equal(undoTime(timing(berlin, "0 1 * * *"), at("01-01T00:00")), null);
});

test("a calendar's days go from midnight to midnight in its zone", () => {
  const calendar = { name: "holidays", zone: berlin, days: [{ from: "2026-12-24", until: "2026-12-26" }] };
  const moments = ["12-23T22:59", "12-23T23:00", "12-26T22:59", "12-26T23:00"];
  assert.deepEqual(
    moments.map((one) => isCalendarDay(calendar, at(one))),
    [false, true, true, false],
  );
});
