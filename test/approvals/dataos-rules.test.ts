// Tests that rules which name dataos as an access target keep their meaning beside the dataos verbs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { mayEverUse } from "../../src/approvals/policy/may-ever.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { Rule } from "../../src/core/policy/policy.ts";
import { makePerson, makePlace, makePolicy, makeQuestion, makeRule } from "./make.ts";

const allow = { kind: "allow" } as const;
const place = makePlace({ namespace: null, kind: "delete", name: "public/workflow/etl", system: "dataos" });
const membership = makePlace({ namespace: null, kind: "membership", cluster: "dataos", name: "read-sales" });

const decided = (rules: readonly Rule[], verb = "dataos delete", places = [place]) =>
  decidePolicy(makePolicy(rules), makeQuestion({ verb, verbKind: "change", places }));

const older: readonly Partial<Match>[] = [
  {},
  { verbs: ["*"] },
  { system: ["dataos"] },
  { system: ["*"] },
  { system: ["dataos"], verbs: ["*"] },
  { system: ["dataos"], verbs: ["grant", "schedule", "d*"] },
];

test("Guarantee (policy): A rule written for DataOS grants allows no command on DataOS resources", () => {
  for (const match of older) {
    const rules = [makeRule("old", match, allow)];
    assert.equal(decided(rules).kind, "deny", JSON.stringify(match));
    assert.equal(decided(rules, "schedule").kind, "deny", JSON.stringify(match));
    assert.equal(mayEverUse(makePolicy(rules), "dataos delete", "change", makePerson("ana"), "dataos"), false);
  }
});

test("such a rule still allows grants, and one that denies still denies", () => {
  const opens = makeRule("new", { system: ["dataos"], verbs: ["dataos *"] }, allow);
  assert.equal(decided([makeRule("old", { system: ["dataos"] }, allow)], "grant", [membership]).kind, "allow");
  assert.equal(decided([opens]).kind, "allow");
  assert.equal(decided([opens], "grant", [membership]).kind, "deny");
  for (const match of [{}, { system: ["dataos"] }])
    assert.equal(decided([opens, makeRule("no", match, { kind: "deny", reason: "No." })]).kind, "deny");
});

test("the refusal says what a rule needs", () => {
  assert.match(JSON.stringify(decided([])), /system: dataos, verbs: \[\\"dataos \*\\"\], actions: change/);
  assert.match(JSON.stringify(decided([], "schedule")), /verbs: \[\\"dataos \*\\", schedule\]/);
});
