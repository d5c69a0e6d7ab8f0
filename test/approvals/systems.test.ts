// Tests that a policy opens no external system that it does not name.
import assert from "node:assert/strict";
import { test } from "node:test";
import { unreachableRuleProblems } from "../../src/approvals/lint/unreachable.ts";
import { freezeBlocks } from "../../src/approvals/policy/find-freeze.ts";
import { mayEverUse } from "../../src/approvals/policy/may-ever.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { Rule } from "../../src/core/policy/policy.ts";
import { makeMatch, makePerson, makePlace, makePolicy, makeQuestion, makeRule } from "./make.ts";

const allow = { kind: "allow" } as const;
const named: Partial<Match> = { system: ["prometheus"] };
const place = makePlace({ namespace: null, kind: "prometheus", name: "", system: "prometheus" });
const metrics = makeQuestion({ verb: "metrics", verbKind: "read", places: [place] });

test("who may use nothing there is told which word the policy lacks", () => {
  const decision = decidePolicy(makePolicy([makeRule("all", {}, allow)]), metrics);
  assert.equal(
    decision.kind === "deny" ? decision.reason : "",
    "You may not use “metrics” on prometheus of prod: only a rule with “system: prometheus” can allow it.",
  );
});

test("help lists a system's verbs only to whom a rule lets that names it, and such a rule lets nothing else", () => {
  const ana = makePerson("ana");
  const listed = (rules: readonly Rule[], verb: string, system?: string) =>
    mayEverUse(makePolicy(rules), verb, "read", ana, system);
  const [all, one] = [makeRule("all", {}, allow), makeRule("one", named, allow)];
  assert.deepEqual([listed([all], "metrics", "prometheus"), listed([one], "metrics", "prometheus")], [false, true]);
  assert.deepEqual([listed([all], "get"), listed([one], "get"), listed([one], "grant")], [true, false, true]);
  // These ask whichever system is configured.
  assert.deepEqual([listed([one], "traces"), listed([all], "traces"), listed([one], "search")], [true, true, true]);
});

test("a freeze of everything holds in systems, and one may name them", () => {
  const window = { kind: "between", from: 0, until: metrics.now + 1 } as const;
  const change = makeQuestion({ verb: "silence", verbKind: "change", places: [place] });
  const frozen = (match: Partial<Match>, question = change) =>
    freezeBlocks({ name: "f", match: makeMatch(match), window, reason: "x" }, question);
  assert.deepEqual([frozen({}), frozen(named), frozen({ system: ["grafana"] })], [true, true, false]);
  assert.equal(frozen(named, makeQuestion({ verbKind: "change" })), false);
});

test("a rule that names no system replaces none that does, so that one still counts", () => {
  const inner = makeRule("inner", named, allow);
  const outer: Rule = { ...makeRule("outer", {}, allow), replaces: "inner" };
  assert.deepEqual(unreachableRuleProblems([inner, outer]), []);
  assert.equal(unreachableRuleProblems([inner, { ...outer, match: makeMatch(named) }]).length, 1);
});
