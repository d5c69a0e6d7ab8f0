// Tests that the description of a freeze matches the decision, for its window and its time conditions.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import * as fc from "fast-check";
import { freezeSchedule } from "../../src/approvals/freezes/freeze-schedule.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { Freeze } from "../../src/core/policy/policy.ts";
import { makeMatch, makePlace, makePolicy, makeQuestion, makeRule } from "./make.ts";

const zone = "Europe/Berlin";
const everyDay = { kind: "weekly", zone, days: [1, 2, 3, 4, 5, 6, 7], fromMinute: 0, untilMinute: 1_440 } as const;
const weekend = { kind: "weekly", zone, days: [5, 6], fromMinute: 1_080, untilMinute: 360 } as const;

function freeze(match: Partial<Match>, window: Freeze["window"] = everyDay): Freeze {
  return { name: "quiet", match: makeMatch(match), window, reason: "no" };
}

function course(one: Freeze, now: string): string {
  const { inForce, begins, ends } = freezeSchedule(one, Date.parse(now));
  const moment = (ms: number | null) => (ms === null ? "-" : new Date(ms).toISOString().slice(0, 16));
  return `${inForce ? "now" : moment(begins)} until ${moment(ends)}`;
}

const quarterEnd = "now.date.matches('-(03|06|09|12)-(2[5-9]|3[01])$')";

describe("a freeze with a condition on the time", () => {
  const by = (expression: string, window?: Freeze["window"]) => freeze({ if: { expression, zone } }, window);
  const cases: readonly (readonly [string, Freeze, string, string])[] = [
    [
      "is not in force in an ordinary week",
      by(quarterEnd),
      "2026-11-18T12:00Z",
      "2026-12-24T23:00 until 2026-12-31T23:00",
    ],
    ["is in force at the quarter's end", by(quarterEnd), "2026-12-28T12:00Z", "now until 2026-12-31T23:00"],
    [
      "holds in its weekly window alone",
      by(quarterEnd, weekend),
      "2026-12-23T12:00Z",
      "2026-12-25T17:00 until 2026-12-26T05:00",
    ],
    [
      "by the hour",
      by("now.weekday == 'fri' && now.hour >= 16"),
      "2026-11-18T12:00Z",
      "2026-11-20T15:00 until 2026-11-20T23:00",
    ],
    [
      "by the minute",
      by("now.hour == 9 && now.minute < 45"),
      "2026-11-18T12:00Z",
      "2026-11-19T08:00 until 2026-11-19T08:45",
    ],
    [
      "and on something else",
      by(`place.kind == 'secret' && ${quarterEnd}`),
      "2026-11-18T12:00Z",
      "2026-12-24T23:00 until 2026-12-31T23:00",
    ],
    ["or on something else", by(`place.kind == 'secret' || ${quarterEnd}`), "2026-11-18T12:00Z", "now until -"],
    ["that never comes", by("now.date == '2020-01-01'"), "2026-11-18T12:00Z", "- until -"],
    [
      "with hours beside its window",
      freeze({ hours: [{ ...weekend, fromMinute: 600, untilMinute: 720 }] }),
      "2026-11-18T12:00Z",
      "2026-11-20T09:00 until 2026-11-20T11:00",
    ],
  ];
  for (const [name, one, now, says] of cases) test(name, () => assert.equal(course(one, now), says));
});

test("law: while a freeze is told to be in force, it stops a change, and at no other time", async () => {
  const places = [makePlace({ environment: "production", kind: "deployment.apps" })];
  const rules = [makeRule("all", {}, { kind: "allow" })];
  const conditions = [quarterEnd, "now.hour < 7 || now.hour > 20", "now.weekday in ['sat', 'sun'] && now.minute >= 30"];
  const one = fc.constantFrom(...conditions.map((expression) => freeze({ if: { expression, zone } })));
  const moment = fc.integer({ min: Date.parse("2026-01-01"), max: Date.parse("2027-12-31") });
  await fc.assert(
    fc.property(one, moment, (frozen, now) => {
      const isStopped = (at: number) =>
        decidePolicy(makePolicy(rules, [frozen]), makeQuestion({ places, now: at })).kind === "deny";
      const { inForce, begins, ends } = freezeSchedule(frozen, now);
      assert.equal(inForce, isStopped(now));
      if (begins !== null) assert.deepEqual([isStopped(begins - 1), isStopped(begins)], [false, true]);
      assert.ok(ends !== null);
      assert.deepEqual([isStopped(ends - 1), isStopped(ends)], [true, false]);
    }),
    { seed: 70, numRuns: 60 },
  );
});
