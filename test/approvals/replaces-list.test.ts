// Tests a rule that replaces several others.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { loadErrors, loadRules, outcome, questionFor, twoApprovals } from "./yaml-policy.ts";

const noRestarts = "{ name: no-restarts, when: { verbs: restart }, deny: Never. }";
const forCart = (replaces: string) => `{ name: cart, when: { names: cart }, allow: true, replaces: ${replaces} }`;

test("each rule in the list is replaced, and only where the rule matches", () => {
  const decide = (replaces: string, name: string) => {
    const config = loadRules([
      twoApprovals,
      noRestarts,
      forCart(replaces).replace("names:", "actions: change, names:"),
    ]);
    return outcome(decidePolicy(config.policy, questionFor(config, `restart shop/${name}`)));
  };
  assert.equal(decide("[production, no-restarts]", "cart"), "allowed");
  assert.equal(decide("[production, no-restarts]", "checkout"), "no-restarts");
  assert.equal(decide("no-restarts", "cart"), "2 of platform");
});

test("a list of one name has the digest of that name", () => {
  const [plain, listed] = ["production", "[production]"].map((text) => loadRules([twoApprovals, forCart(text)]).policy);
  assert.equal(listed?.digest, plain?.digest);
  assert.equal(plain?.rules[1]?.replaces, "production");
});

test("loading refuses an unknown name and a cycle, anywhere in the list", () => {
  assert.match(loadErrors([twoApprovals, forCart("[production, prod]")]), /There is no rule “prod” to replace/);
  const back = "{ name: back, when: { namespaces: shop }, allow: true, replaces: [production, cart] }";
  assert.match(loadErrors([twoApprovals, back, forCart("[production, back]")]), /Rule “cart” replaces itself/);
});
