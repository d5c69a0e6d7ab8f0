// Tests that a service account can read what a rule allows and can do nothing else on its own.
import assert from "node:assert/strict";
import { test } from "node:test";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { openRequest } from "../../src/approvals/lifecycle/open-request.ts";
import { verbs } from "../../src/commands/index.ts";
import { accountPerson } from "../../src/core/account.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { checkEverAllowed } from "../../src/dispatch/decide/ever-allowed.ts";
import { readPerson } from "../../src/features/access/model/grantee.ts";
import { ballot, context, everyone, pending } from "./fixtures.ts";
import { codeOf, eligibilityByHuman, makeOpening, makePerson, makePolicy, makeRule, start } from "./make.ts";

const account = accountPerson({ name: "reports", title: "Reports", user: "countersign-reports", groups: [] }, "UTC");
/** As it would be if somebody put it into groups. */
const grouped = { ...account, groups: makePerson("x", ["platform", "leads"]).groups };

test("Guarantee (accounts): An automation account can never approve or deny a request", () => {
  const eligibilities = eligibilityByHuman([...everyone, grouped]);
  for (const choice of ["approve", "deny"] as const)
    assert.equal(
      codeOf(step(pending(), ballot(pending(), grouped, choice), context({ eligibilities }))),
      "not-a-member",
    );
});

test("Guarantee (accounts): An automation account can never be the requester", () => {
  assert.ok(!isRefusal(openRequest(makeOpening(null, everyone))));
  assert.equal(codeOf(openRequest(makeOpening(null, everyone, { requester: grouped }))), "not-a-member");
});

test("Guarantee (accounts): An automation account can use only read commands, whatever the policy allows", () => {
  const named = { subjects: ["account:reports"] };
  const rules = [...verbs.keys()].map((verb) => makeRule(verb, { ...named, verbs: [verb] }, { kind: "allow" }));
  const deps = { policy: () => makePolicy(rules), clock: { now: () => start, wait: async () => undefined } };
  const lets = [...verbs.values()].filter((verb) => checkEverAllowed(deps, verb, account) === null);
  assert.ok(lets.some(({ name }) => name === "status") && lets.every(({ kind }) => kind === "read"));
});

test("Guarantee (accounts): Nobody can give an automation account a grant or a delegation", () => {
  for (const typed of ["account:reports", "@account:reports"]) assert.equal(codeOf(readPerson(typed)), "bad-argument");
});
