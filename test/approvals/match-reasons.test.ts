// Tests the reasons that are given for a rule's match, which `why` shows.
import assert from "node:assert/strict";
import { test } from "node:test";
import { matchQuestion } from "../../src/approvals/policy/match.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { Place } from "../../src/core/policy/policy.ts";
import { makeMatch, makePlace, makeQuestion } from "./make.ts";

const reasons = (match: Partial<Match>, ...places: readonly Place[]): readonly string[] =>
  matchQuestion("rule", makeMatch(match), "denies", makeQuestion({ places })).because.map(({ message }) => message);
const [checkout, cart] = [makePlace(), makePlace({ name: "cart" })];

test("places are not listed for a rule that asks nothing about them", () => {
  assert.deepEqual(reasons({ verbs: ["rollback"] }, checkout, cart), ["verb: rollback; the rule asks for rollback"]);
});

test("conditions are grouped by place only if there are several places", () => {
  assert.deepEqual(reasons({ namespaces: ["shop"] }, checkout), ["namespace: shop; the rule asks for shop"]);
  assert.deepEqual(reasons({ namespaces: ["shop"] }, checkout, cart), [
    "prod:shop/deployment.apps/checkout",
    "prod:shop/deployment.apps/cart",
  ]);
});

test("a Rollout is explained as a Deployment only if the rule matches it for that reason", () => {
  const rollout = makePlace({ kind: "rollout.argoproj.io" });
  assert.deepEqual(reasons({ kinds: ["deployment.apps"] }, rollout), [
    "what restricts a Deployment also restricts a Rollout",
    "kind: deployment.apps; the rule asks for deployment.apps",
  ]);
  assert.deepEqual(reasons({ kinds: ["secret"] }, rollout), ["kind: rollout.argoproj.io; the rule asks for secret"]);
});
