// Tests who approves under a rule without `from`, in a new file and in a stored policy.

import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { formatNeed } from "../../src/approvals/quorum/format-need.ts";
import type { Config } from "../../src/core/config/config.ts";
import { makeQuestion } from "../approvals/make.ts";
import { asStored, errorsIn } from "./stored.ts";

const groups = "[{ name: web, members: [U001, U002], was: front }, { name: data, members: [U003] }]";
const file = (rules: string, all = groups): string =>
  `clusters: [{ name: prod, environment: production }]\ngroups: ${all}\npolicy: { rules: [${rules}] }`;
const asks = (approvals: string, name = "one", when = "{}"): string =>
  `{ name: ${name}, when: ${when}, approvals: { ${approvals} } }`;

function needOf({ policy }: Config, verb = "scale"): string {
  const who = { userId: "U001", groups: ["web"], assurance: "directory" };
  const decision = decidePolicy(policy, makeQuestion({ verb, who, ...(verb !== "scale" && { places: [] }) }));
  return decision.kind === "approvals" ? formatNeed(decision.requirement.need) : decision.kind;
}

test("Guarantee (approvals): The whole workspace approves only where a rule spells it out", () => {
  const cases = {
    "count: 2": "2 of web or data",
    "any: [{ count: 1, from: data }, { stages: [{ count: 1 }] }]": "1 of data or (1 of web or data)",
    "count: 2, from: anybody in the workspace": "2 of anybody",
  };
  for (const [approvals, need] of Object.entries(cases)) assert.equal(needOf(asStored(file(asks(approvals)))), need);
  for (const from of ["anybody", "[web, anybody in the workspace]"])
    assert.match(errorsIn(file(asks(`count: 1, from: ${from}`))), /There is no group “anybody/);

  const digests = ["", ", from: anybody in the workspace"].map(
    (from) => asStored(file(asks(`count: 1${from}`))).policy.digest,
  );
  assert.notEqual(digests[0], digests[1]);
});

test("a rule without from needs its own people beside one that names every group", () => {
  const rules = `${asks("count: 1")}, ${asks("count: 1, from: [web, data]", "two")}, ${asks("count: 1", "three")}`;
  assert.equal(needOf(asStored(file(rules))), "1 of web or data and 1 of web or data");
});

test("Guarantee (policy): Where the groups are too small, a file is refused, and a stored policy opens only its own change", () => {
  const changes = "{ verbs: policy apply, groups: web }";
  const together = [asks("count: 2", "a", changes), asks("count: 1, from: data", "b", changes), asks("count: 1", "c")];
  const cases = [
    [
      file(asks("count: 4")),
      /web has 2 members, data has 1 member\. Without “from”/,
      "4 of web or data",
      "4 of anybody",
    ],
    [file(asks("count: 1"), "[]"), /There are no groups\. Without “from”/, "deny", "1 of anybody"],
    [
      file(together.join().replace("name: c, when: {}", "name: c, when: { verbs: scale }")),
      /nobody could change this policy/,
      "1 of web or data",
      "2 of anybody and 1 of data",
    ],
  ] as const;
  for (const [text, error, ofScale, ofChange] of cases) {
    assert.match(errorsIn(text), error);
    assert.deepEqual([needOf(asStored(text)), needOf(asStored(text), "policy apply")], [ofScale, ofChange]);
  }
});

test("a policy that its groups can change is not opened, also where Slack has their members", () => {
  assert.equal(needOf(asStored(file(asks("count: 2"))), "policy apply"), "2 of web or data");
  const ofSlack = file(asks("count: 5"), '[{ name: web, slackUserGroup: "@web" }]');
  assert.deepEqual([errorsIn(ofSlack), needOf(asStored(ofSlack), "policy apply")], ["", "5 of web"]);
});
