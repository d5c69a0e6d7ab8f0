// Tests that combining requirements is order-independent, and that meeting the result meets each of them.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import * as fc from "fast-check";
import { stricterRequirement } from "../../src/approvals/policy/strictest.ts";
import { meetsStepUp } from "../../src/approvals/quorum/assurance.ts";
import { bothNeeds } from "../../src/approvals/quorum/both-needs.ts";
import { isOpenAt } from "../../src/approvals/quorum/hours.ts";
import { solveNeed } from "../../src/approvals/quorum/quorum.ts";
import { asGroupName, asHumanId } from "../../src/core/ids.ts";
import type { Need, Requirement } from "../../src/core/policy/policy.ts";
import { runs } from "../support/property-runs.ts";
import { makeRequirement, start, votes } from "./make.ts";
import { answers, groups, requirement, world } from "./requirements.ts";

const often = { numRuns: runs(1_000) };

describe("the strictest of requirements", () => {
  test("law: what meets it meets each of the two", async () => {
    await fc.assert(
      fc.property(requirement, requirement, world, (a, b, given) => {
        const [joined, ofA, ofB] = [answers(stricterRequirement(a, b), given), answers(a, given), answers(b, given)];
        for (const [part, isMet] of joined.entries()) assert.ok(!isMet || (ofA[part] && ofB[part]), `part ${part}`);
      }),
      often,
    );
  });

  test("law: it asks for the same in whichever order two are joined", async () => {
    await fc.assert(
      fc.property(requirement, requirement, world, (a, b, given) =>
        assert.deepEqual(answers(stricterRequirement(a, b), given), answers(stricterRequirement(b, a), given)),
      ),
      often,
    );
  });

  test("law: and in whichever order three are", async () => {
    await fc.assert(
      fc.property(requirement, requirement, requirement, world, (a, b, c, given) =>
        assert.deepEqual(
          answers(stricterRequirement(stricterRequirement(a, b), c), given),
          answers(stricterRequirement(a, stricterRequirement(b, c)), given),
        ),
      ),
      often,
    );
  });

  test("law: nor does it matter in which order one rule names votes of the same groups", async () => {
    const same = fc
      .array(fc.record({ count: fc.integer({ min: 2, max: 3 }), isDistinct: fc.boolean() }), {
        minLength: 1,
        maxLength: 3,
      })
      .map((leaves) =>
        leaves.map(({ count, isDistinct }) => ({
          ...votes(count, "a", "b"),
          ...(isDistinct ? { distinctGroups: 2 } : {}),
        })),
      );
    const people = fc
      .array(fc.constantFrom(["a"], ["b"], ["a", "b"]), { maxLength: 9 })
      .map((all) => all.map((of, index) => ({ human: asHumanId(`h${index}`), groups: of.map(asGroupName) })));
    await fc.assert(
      fc.property(same, same, people, (ours, theirs, all) => {
        const [one, turned] = [{ kind: "all", of: ours } as const, { kind: "all", of: ours.toReversed() } as const];
        const other: Need = { kind: "all", of: theirs };
        assert.equal(solveNeed(bothNeeds(one, other), all).met, solveNeed(bothNeeds(turned, other), all).met);
        assert.ok(!solveNeed(bothNeeds(one, other), all).met || (solveNeed(one, all).met && solveNeed(other, all).met));
      }),
      often,
    );
  });

  test("law: one joined with itself, or once more with what is already in it, asks for nothing more", async () => {
    await fc.assert(
      fc.property(requirement, requirement, world, (a, b, given) => {
        assert.deepEqual(answers(stricterRequirement(a, a), given), answers(a, given));
        const joined = stricterRequirement(a, b);
        assert.deepEqual(answers(stricterRequirement(joined, b), given), answers(joined, given));
      }),
      often,
    );
  });
});

describe("in particular", () => {
  const one = makeRequirement(votes(1, "a"));
  const joined = (a: Partial<Requirement>, b: Partial<Requirement>) =>
    stricterRequirement({ ...one, ...a }, { ...one, ...b });
  const stepUpOf = (a: readonly string[], b: readonly string[]) =>
    joined({ stepUp: { maxAgeMs: 5, acr: a, amr: ["k"] } }, { stepUp: { maxAgeMs: 3, acr: b, amr: ["l"] } }).stepUp;

  test("the higher assurance, the fresher sign-in, the acr that both take, the methods of both", () => {
    assert.equal(joined({ assurance: "linked" }, { assurance: "directory" }).assurance, "linked");
    assert.equal(joined({}, { assurance: "directory" }).assurance, "directory");
    assert.deepEqual(stepUpOf(["x", "y"], ["y", "z"]), { maxAgeMs: 3, acr: ["y"], amr: ["k", "l"] });
    assert.deepEqual(stepUpOf([], ["y"])?.acr, ["y"]);
  });

  test("acr lists that share none ask for the impossible, not for nothing", () => {
    const never = stepUpOf(["x"], ["y"]);
    assert.ok(never !== undefined && never.impossible === true);
    const still = joined({ stepUp: never }, { stepUp: { maxAgeMs: 9, acr: ["x"], amr: [] } }).stepUp;
    assert.ok(still !== undefined && !meetsStepUp(still, { at: start, acr: "x", amr: ["k", "l"] }, start));
  });

  test("hours of both must be open", () => {
    const day = (from: number, until: number) => [
      [{ kind: "weekly", zone: "UTC", days: [6], fromMinute: from, untilMinute: until } as const],
    ];
    const { hours: both = [] } = joined({ hours: day(0, 660) }, { hours: day(600, 900) });
    const saturday = (hour: number) => isOpenAt(both, Date.UTC(2026, 10, 21, hour));
    assert.deepEqual([saturday(9), saturday(10), saturday(11)], [false, true, false]);
  });

  test("more different groups of the same ones; stages side by side", () => {
    const plain = { need: votes(3, "a", "b") };
    const distinct = { need: { ...votes(2, "b", "a"), distinctGroups: 2 } };
    assert.deepEqual(joined(plain, distinct).need, { ...votes(3, "a", "b"), distinctGroups: 2 });
    const stages: Need = { kind: "stages", of: [votes(1, "a"), votes(1, "b")] };
    assert.deepEqual(joined({ need: stages }, { need: votes(1, "b") }).need, {
      kind: "all",
      of: [votes(1, "b"), stages],
    });
    assert.deepEqual(joined({ need: stages }, { need: stages }).need, stages);
  });

  test("a need that nobody can meet stays one that nobody can meet", () => {
    for (const nobody of [{ kind: "all", of: [] }, { kind: "stages", of: [] }, votes(0, "a")] as Need[]) {
      const { need: both } = joined({ need: nobody }, {});
      assert.ok(!solveNeed(both, [{ human: asHumanId("x"), groups }]).met, JSON.stringify(nobody));
    }
  });
});
