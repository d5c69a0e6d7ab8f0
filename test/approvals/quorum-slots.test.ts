// Tests which slots a need has, and who can fill them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { countAlternatives } from "../../src/approvals/quorum/feasibility.ts";
import { canHelp, solveNeed, type Voter } from "../../src/approvals/quorum/quorum.ts";
import { asGroupName, asHumanId } from "../../src/core/ids.ts";
import type { Need } from "../../src/core/policy/policy.ts";
import { votes } from "./make.ts";

const voter = (name: string, ...groups: readonly string[]): Voter => ({
  human: asHumanId(name),
  groups: groups.map(asGroupName),
});

test("a vote from another group fills no slot", () => {
  assert.deepEqual(solveNeed(votes(1, "platform"), [voter("ann", "sales")]), {
    met: false,
    missing: [{ count: 1, groups: ["platform"] }],
  });
});

test("a need that names no group is met by anybody", () => {
  assert.equal(solveNeed(votes(1), [voter("ann")]).met, true);
});

test("a number of distinct groups that makes no sense is never met", () => {
  const voters = [voter("ann", "a"), voter("ben", "b"), voter("cleo", "c")];
  const isMet = (distinctGroups: number) => solveNeed({ ...votes(2, "a", "b", "c"), distinctGroups }, voters).met;
  assert.deepEqual([0, 1.5, 2, 3].filter(isMet), [2]);
});

test("several groups make several alternatives only if they must be distinct", () => {
  const need = votes(2, "a", "b", "c");
  assert.deepEqual([countAlternatives(need), countAlternatives({ ...need, distinctGroups: 2 })], [1, 3]);
});

test("where parts are counted separately, one more vote does not help a part that is met", () => {
  const need: Need = { kind: "each", of: [votes(1, "a"), votes(1, "b"), votes(1, "c")] };
  const helps = (group: string) => canHelp(need, [voter("ann", "a", "b")], voter("ben", group));
  assert.deepEqual(["a", "b", "c"].filter(helps), ["c"]);
});

test("a need of a fraction of a vote is never met", () => {
  assert.equal(solveNeed(votes(1.5, "a"), [voter("ann", "a"), voter("ben", "a")]).met, false);
});

for (const [rule, parts, listed] of [
  ["parts for different groups are both missing", [votes(1, "a"), votes(1, "b")], ["1 a", "1 b"]],
  ["of two equal parts, one is missing", [votes(1, "a"), votes(1, "a")], ["1 a"]],
  ["a part that a narrower one implies is left out", [votes(1, "a", "b"), votes(1, "a")], ["1 a"]],
  ["votes of anybody do not imply a vote of a group", [votes(2), votes(1, "a")], ["2", "1 a"]],
] as const)
  test(`where parts are counted separately, ${rule}`, () => {
    const { missing } = solveNeed({ kind: "each", of: parts }, []);
    assert.deepEqual(
      missing.map(({ count, groups }) => [count, ...groups].join(" ")),
      listed,
    );
  });
