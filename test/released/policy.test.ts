// Tests that no past release's policy decides more leniently with the current program.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { stricterRequirement } from "../../src/approvals/policy/strictest.ts";
import { votesIn } from "../../src/approvals/quorum/vote-conditions.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { asGroupName } from "../../src/core/ids.ts";
import type { Requirement } from "../../src/core/policy/policy.ts";
import { makeRequirement } from "../approvals/make.ts";
import { type Answers, type Asks, answersOf, questions } from "./questions.ts";
import { releases } from "./releases.ts";

const asked = questions();
const answersByPolicy = new Map<string, Answers>();

/** Several releases have the same example policy. */
function answersToday(file: string): Answers {
  const config = readConfig(file);
  const key = JSON.stringify({ ...config.policy, digest: "" });
  const answers = answersByPolicy.get(key) ?? answersOf(config);
  answersByPolicy.set(key, answers);
  return answers;
}

for (const { name, directory, json } of releases) {
  const then = json<Answers>("answers.json");
  const now = answersToday(join(directory, "countersign.example.yaml"));

  test(`${name}: its example policy decides at least as strictly`, () => {
    const weaker = asked.flatMap((question, index) => {
      const [before, after] = [wordAt(then, index), wordAt(now, index)];
      const why = checkNotWeaker(before, after);
      return why === null ? [] : [`${why}: ${JSON.stringify(question)}`];
    });
    assert.equal(weaker.length, 0, `${weaker.length} of ${asked.length}, such as\n${weaker.slice(0, 3).join("\n")}`);
  });

  test(`${name}: nobody may break the glass who could not then`, () => {
    const more = asked.filter((_, index) => then.breaks[index] === "0" && now.breaks[index] === "1");
    assert.deepEqual(more.slice(0, 3), []);
  });

  test(`${name}: the questions reach every kind of answer`, () => {
    for (const letter of ["a", "d", "A", "B", "C"]) assert.ok(then.decisions.includes(letter), letter);
    assert.match(then.breaks, /1/);
  });
}

type Word = "allowed" | "refused" | Asks;

function wordAt({ decisions, asks }: Answers, index: number): Word {
  const letter = decisions[index];
  if (letter === "a" || letter === "d") return letter === "a" ? "allowed" : "refused";
  const found = asks[(letter ?? "").charCodeAt(0) - "A".charCodeAt(0)];
  if (found === undefined) throw new Error(`there is no answer ${index}`);
  return found;
}

function checkNotWeaker(then: Word, now: Word): string | null {
  if (now === "refused" || then === "allowed") return null;
  if (then === "refused")
    return now === "allowed" ? "refused then, allowed now" : "refused then, waits for approvals now";
  if (now === "allowed") return "approved by people then, allowed now";
  const fewer = bitsOf(now.enough) & ~bitsOf(then.enough);
  if (fewer !== 0n) return "fewer approvals are enough now";
  // Joined with what was asked then, what is asked now stays as it is: it asks for all of that already.
  const joined = stricterRequirement(whole(now), whole(then));
  const { need: _, tell: __, ...both } = joined;
  const { need: ___, tell: ____, ...asks } = whole(now);
  return isSame(both, asks) ? null : `less is asked of approvals now: ${JSON.stringify(asks)}`;
}

const bitsOf = (enough: string): bigint => BigInt(`0x${enough}`);

function whole({ requirement }: Asks): Requirement {
  return { ...requirement, need: { kind: "votes", count: 1, groups: [] }, tell: [] };
}

function isSame(one: object, other: object): boolean {
  const text = (value: object) => JSON.stringify(Object.entries(value).toSorted(([a], [b]) => a.localeCompare(b)));
  return text(one) === text(other);
}

test("what docs/operate/upgrade.md says of an upgrade: two things ask for less, and the written words bring them back", () => {
  const fresh = { maxAgeMs: 300_000, acr: [], amr: [] };
  const asks = (group: string, more: Partial<Requirement>): Requirement =>
    makeRequirement({ kind: "votes", count: 1, groups: [asGroupName(group)] }, { said: [], ...more });
  const both = (platform: Partial<Requirement>) =>
    stricterRequirement(
      asks("platform", platform),
      asks("security", { stepUp: fresh, denyThreshold: 2, said: ["denyThreshold"] }),
    );
  const freshlyCast = ({ need, stepUp }: Requirement) =>
    votesIn(need).filter(({ cast }) => (cast === undefined ? stepUp : cast.stepUp) !== undefined).length;
  assert.deepEqual([freshlyCast(both({})), both({}).denyThreshold], [1, 2]);
  const written = both({ stepUp: fresh, denyThreshold: 1, said: ["denyThreshold"] });
  assert.deepEqual([freshlyCast(written), written.denyThreshold], [2, 1]);
});
