// Tests weekly hours across daylight saving changes against a minute-by-minute walk through local time.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import * as fc from "fast-check";
import { type HoursStatus, hoursStatusAt, isWithin, localTime } from "../../src/approvals/freezes/freeze.ts";
import { freezeTimesOf } from "../../src/approvals/freezes/freeze-times.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { isOpenAt, nextOpening } from "../../src/approvals/quorum/hours.ts";
import type { WeeklyWindow } from "../../src/core/policy/policy.ts";
import { makeMatch, makePolicy, makeQuestion, makeRule, minute } from "./make.ts";

const at = (text: string): number => Date.parse(`${text}Z`);
const dayMs = 24 * 60 * minute;

/** By an hour, by half an hour, at midnight, to before midnight, a minute after it, and not at all. */
const changes: readonly (readonly [string, string])[] = [
  ["Europe/Berlin", "2026-03-29T01:00"],
  ["Europe/Berlin", "2026-10-25T01:00"],
  ["America/New_York", "2026-03-08T07:00"],
  ["America/New_York", "2026-11-01T06:00"],
  ["Australia/Lord_Howe", "2026-04-04T15:00"],
  ["Australia/Lord_Howe", "2026-10-03T15:30"],
  ["Asia/Beirut", "2026-03-28T22:00"],
  ["Asia/Beirut", "2026-10-24T21:00"],
  ["America/Havana", "2026-11-01T05:00"],
  ["America/St_Johns", "2010-11-07T02:31"],
  ["Asia/Kolkata", "2026-06-07T00:00"],
];

/** What the clocks show at each minute of three days before a change and after it, as if it were UTC. */
const walks = new Map(
  changes.map(([zone, change]) => {
    const from = at(change) - 3 * dayMs;
    const shown = Array.from({ length: 6 * 24 * 60 }, (_, index) => {
      const local = localTime(from + index * minute, zone);
      return Date.parse(`${local.date}T00:00:00Z`) + local.minute * minute;
    });
    return [`${zone} ${change}`, { zone, from, shown }] as const;
  }),
);

/** Within from the first to the last minute that shows a time of the hours which began on one of their days. */
function walked(shown: readonly number[], hours: WeeklyWindow): readonly boolean[] {
  const within = shown.map(() => false);
  const first = Math.floor((shown[0] ?? 0) / dayMs) * dayMs;
  for (let day = first - dayMs; day <= first + 8 * dayMs; day += dayMs) {
    if (!hours.days.includes(new Date(day).getUTCDay() || 7)) continue;
    const end = day + (hours.fromMinute < hours.untilMinute ? 0 : dayMs) + hours.untilMinute * minute;
    const shows = (time: number) => time >= day + hours.fromMinute * minute && time < end;
    const [from, until] = [shown.findIndex(shows), shown.findLastIndex(shows)];
    if (from >= 0) within.fill(true, from, until + 1);
  }
  return within;
}

const edge = fc.oneof(
  fc.integer({ min: 0, max: 5 * 60 }),
  fc.constantFrom(0, 60, 90, 120, 150, 180, 720, 1_380, 1_410),
);
const drawn = fc.record({
  where: fc.constantFrom(...walks.keys()),
  days: fc.subarray([1, 6, 7], { minLength: 1 }),
  from: edge,
  until: fc.oneof(edge, fc.constant(1_440)),
});

describe("weekly hours", () => {
  test("law: within, and when that changes next, are what a walk through the local times finds", async () => {
    await fc.assert(
      fc.property(drawn, fc.nat({ max: 60 }), ({ where, days, from, until }, offset) => {
        const walk = walks.get(where);
        assert.ok(walk !== undefined);
        const hours: WeeklyWindow = { kind: "weekly", zone: walk.zone, days, fromMinute: from, untilMinute: until };
        const within = walked(walk.shown, hours);
        // The walk's first and last day may cut hours in two.
        for (let index = 24 * 60 + offset; index < 5 * 24 * 60; index += 61) {
          const now: number = walk.from + index * minute;
          const turn: HoursStatus = hoursStatusAt(hours, now);
          assert.equal(isWithin(hours, now), within[index], new Date(now).toISOString());
          assert.equal(turn.isWithin, within[index]);
          const next = within.findIndex((one, later) => later > index && one !== within[index]);
          if (next > 0 && next < 5 * 24 * 60) assert.equal(turn.at, walk.from + next * minute);
        }
      }),
      { numRuns: 100, seed: 62 },
    );
  });

  test("hours of every day, all day, never end; hours that a night skips come a week later", () => {
    const all: WeeklyWindow = {
      kind: "weekly",
      zone: "UTC",
      days: [1, 2, 3, 4, 5, 6, 7],
      fromMinute: 0,
      untilMinute: 1_440,
    };
    assert.deepEqual(hoursStatusAt(all, at("2026-10-24T12:00")), { isWithin: true, at: null });
    const skipped: WeeklyWindow = { ...all, zone: "Europe/Berlin", days: [7], fromMinute: 130, untilMinute: 170 };
    assert.deepEqual(hoursStatusAt(skipped, at("2026-03-28T12:00")), { isWithin: false, at: at("2026-04-05T00:10") });
  });
});

describe("Saturday 23:00 to 02:30 in Berlin, when clocks go back", () => {
  const night: WeeklyWindow = { kind: "weekly", zone: "Europe/Berlin", days: [6], fromMinute: 1_380, untilMinute: 150 };
  const end = at("2026-10-25T01:30");
  const moments = ["2026-10-24T21:00", "2026-10-25T00:29", "2026-10-25T00:45", "2026-10-25T01:10", "2026-10-25T01:29"];
  const allow = { kind: "allow" } as const;

  test("a freeze holds until the second 02:30, and says so", () => {
    const freeze = { name: "night", match: makeMatch(), window: night, reason: "no" };
    const policy = makePolicy([makeRule("all", {}, allow)], [freeze]);
    const decided = (now: number) => decidePolicy(policy, makeQuestion({ now })).kind;
    for (const moment of moments) {
      assert.equal(decided(at(moment)), "deny", moment);
      assert.equal(freezeTimesOf(night, at(moment)).ends, end, moment);
    }
    assert.equal(decided(end), "allow");
  });

  test("so do the hours of rules and of approvers", () => {
    const [within, outside] = [{ hours: [night] }, { outside: [night] }].map((match) =>
      makePolicy([makeRule("night", match, allow)]),
    );
    assert.ok(within !== undefined && outside !== undefined);
    for (const now of moments.map(at)) {
      assert.equal(decidePolicy(within, makeQuestion({ now })).kind, "allow");
      assert.equal(decidePolicy(outside, makeQuestion({ now })).kind, "deny");
      assert.ok(isOpenAt([[night]], now));
    }
    assert.equal(decidePolicy(within, makeQuestion({ now: end })).kind, "deny");
    assert.equal(decidePolicy(outside, makeQuestion({ now: end })).kind, "allow");
    assert.equal(nextOpening([[night]], end), at("2026-10-31T22:00"));
  });
});
