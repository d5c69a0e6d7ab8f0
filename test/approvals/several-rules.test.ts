// Tests one person meeting several rules: wider groups never need more approvers, and relaxing voids nothing.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import * as fc from "fast-check";
import { stricterRequirement } from "../../src/approvals/policy/strictest.ts";
import type { GroupName } from "../../src/core/ids.ts";
import { mapVotes } from "../../src/core/policy/approvers.ts";
import type { Requirement } from "../../src/core/policy/policy.ts";
import { runs } from "../support/property-runs.ts";
import { makeRequirement, votes } from "./make.ts";
import { answers, groups, isMet, requirement, world } from "./requirements.ts";

const seeded = { numRuns: runs(2_000), seed: 58 };
const rule: fc.Arbitrary<Requirement> = requirement.map((one) => ({ ...one, onePersonMeets: "several-rules" }));
const rules = fc.array(rule, { minLength: 1, maxLength: 3 });
const together = (all: readonly Requirement[]): Requirement => all.reduce(stricterRequirement);

/** One more group for every vote that names some; those for anybody are as wide as can be. */
function wider(asked: Requirement, group: GroupName): Requirement {
  const need = mapVotes(asked.need, (one) =>
    one.groups.length === 0 ? one : { ...one, groups: [...new Set([...one.groups, group])] },
  );
  return { ...asked, need };
}

describe("one person meets several rules", () => {
  test("law: the rules together are met exactly when each of them is", async () => {
    await fc.assert(
      fc.property(rules, world, (all, { voters }) =>
        assert.equal(
          isMet(together(all), voters),
          all.every((one) => isMet(one, voters)),
        ),
      ),
      seeded,
    );
  });

  test("law: widening a group of one rule never needs more approvals", async () => {
    await fc.assert(
      fc.property(rules, fc.nat(), fc.constantFrom(...groups), world, (all, which, group, { voters }) => {
        const widened = all.map((one, index) => (index === which % all.length ? wider(one, group) : one));
        if (isMet(together(all), voters)) assert.ok(isMet(together(widened), voters));
      }),
      seeded,
    );
  });

  test("law: neither does one more member of a group", async () => {
    await fc.assert(
      fc.property(rules, fc.nat(), fc.constantFrom(...groups), world, (all, which, group, { voters }) => {
        const joined = voters.map((one, index) =>
          index === which % voters.length ? { ...one, groups: [...new Set([...one.groups, group])] } : one,
        );
        if (isMet(together(all), voters)) assert.ok(isMet(together(all), joined));
      }),
      seeded,
    );
  });

  test("law: in whichever order rules are joined, they ask for the same", async () => {
    await fc.assert(
      fc.property(rule, rule, rule, world, (a, b, c, given) =>
        assert.deepEqual(answers(together([a, b, c]), given), answers(together([c, a, b, a]), given)),
      ),
      { ...seeded, numRuns: runs(500) },
    );
  });

  test("one of platform meets the rule of platform and the wider one; without the setting each needs people of its own", () => {
    const narrow = makeRequirement(votes(1, "platform"));
    const wide = makeRequirement(votes(1, "platform", "security"));
    const shared = { onePersonMeets: "several-rules" } as const;
    assert.deepEqual(stricterRequirement({ ...narrow, ...shared }, { ...wide, ...shared }).need, votes(1, "platform"));
    assert.deepEqual(stricterRequirement(narrow, wide).need, { kind: "all", of: [narrow.need, wide.need] });
  });
});
