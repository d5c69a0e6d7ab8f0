// Tests that a report runs once at each local time of its zone, also across daylight saving changes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { lastAndNextDue } from "../../../src/features/checks/reports/times.ts";

const daily = { days: [1, 2, 3, 4, 5, 6, 7], timeZone: "Europe/Berlin" };
const at = (text: string): number => Date.parse(text);
const text = (ms: number): string => new Date(ms).toISOString().slice(0, 16);

/** Every time of a report between two moments, as its job finds them one after another. */
function timesBetween(report: Parameters<typeof lastAndNextDue>[0], from: string, until: string): readonly string[] {
  const times: string[] = [];
  for (let now = lastAndNextDue(report, at(from)).next; now < at(until); now = lastAndNextDue(report, now).next) {
    assert.equal(lastAndNextDue(report, now).last, now, "a time is its own last one");
    times.push(text(now));
  }
  return times;
}

test("it comes on its days at its local time", () => {
  const weekly = { days: [1, 5], atMinute: 8 * 60 + 30, timeZone: "Europe/Berlin" };
  const found = timesBetween(weekly, "2026-11-01T00:00Z", "2026-11-14T00:00Z");
  assert.deepEqual(found, ["2026-11-02T07:30", "2026-11-06T07:30", "2026-11-09T07:30", "2026-11-13T07:30"]);
  assert.equal(text(lastAndNextDue(weekly, at("2026-11-05T12:00Z")).last), "2026-11-02T07:30");
});

test("Guarantee (accounts): A scheduled report is posted once on each of its days, even when daylight saving time begins or ends", () => {
  const halfPastTwo = { ...daily, atMinute: 150 };
  assert.deepEqual(timesBetween(halfPastTwo, "2026-03-28T00:00Z", "2026-03-31T00:00Z"), [
    "2026-03-28T01:30",
    "2026-03-29T01:00", // 03:00 in Berlin
    "2026-03-30T00:30",
  ]);
  assert.deepEqual(timesBetween(halfPastTwo, "2026-10-24T00:00Z", "2026-10-27T00:00Z"), [
    "2026-10-24T00:30",
    "2026-10-25T00:30",
    "2026-10-26T01:30",
  ]);
});

test("a monthly report comes once a month, on the last day of a shorter one", () => {
  const monthly = { ...daily, days: [], dayOfMonth: 31, atMinute: 480 };
  assert.deepEqual(timesBetween(monthly, "2026-12-01T00:00Z", "2027-04-02T00:00Z"), [
    "2026-12-31T07:00",
    "2027-01-31T07:00",
    "2027-02-28T07:00",
    "2027-03-31T06:00",
  ]);
  assert.equal(text(lastAndNextDue(monthly, at("2027-01-01T00:00Z")).last), "2026-12-31T07:00");
});
