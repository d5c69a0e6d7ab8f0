// Tests that a rule value which can never match gives a warning with its line and a suggestion, not an error.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { verbNames } from "../../src/commands/index.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import type { Config } from "../../src/core/config/config.ts";
import { makeQuestion } from "../approvals/make.ts";

/** The `when` of the only rule stands on line 13. */
function load(when: string): Config {
  const text = `clusters: [{ name: prod, environment: production }]
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /x }
groups: [{ name: platform, members: [U001, U002] }]
access:
  clusterUsers: { U001: ana }
  roles: [{ name: db-admin, title: Administer, clusterRole: db-admin, maxFor: 4h },
    { name: read-logs, title: Read, clusterRole: read-logs, maxFor: 8h }]
policy:
  calendars: [{ name: holidays, days: [2030-12-24] }]
  rules:
    - name: one
      when: ${when}
      allow: true`;
  const config = loadConfig(text, "c.yaml", { ...verbNames, check: checkPolicy });
  assert.ok(!isConfigErrors(config), isConfigErrors(config) ? renderConfigErrors(config) : "");
  return config;
}

const warnings: Readonly<Record<string, readonly [when: string, says: string]>> = {
  "a role": ["{ args: { role: db-amin } }", "args.role[0]: There is no role “db-amin”; did you mean “db-admin”?"],
  "a role by a star": [
    "{ args: { role: 'dba*' } }",
    "args.role[0]: There is no role “dba*”; there is db-admin, read-logs.",
  ],
  "a credential": ["{ args: { as: tokn } }", "args.as[0]: There is no credential “tokn”; did you mean “token”?"],
  "a cluster as an argument": [
    "{ args: { cluster: pord } }",
    "args.cluster[0]: There is no cluster “pord”; did you mean “prod”?",
  ],
  "a calendar as an argument": [
    "{ args: { calendar: holiday } }",
    "args.calendar[0]: There is no calendar “holiday”; did you mean “holidays”?",
  ],
  "a duration": ["{ args: { for: 2hours } }", "args.for[0]: “2hours” is no duration; write it like 30m or 2h"],
  "a person by name": [
    "{ args: { person: ana } }",
    "args.person[0]: “ana” is no member id of Slack; write it like @U024BE7LH, or me",
  ],
  "a kind": [
    "{ kinds: deploymnt.apps }",
    "kinds[0]: There is no kind “deploymnt.apps”; did you mean “deployment.apps”?",
  ],
  "a short kind": ["{ kinds: svc }", "kinds[0]: “svc” is short for service and never matches; write service"],
  "a role in CEL": [
    `{ if: 'args.role == "dbadmin"' }`,
    "if: There is no role “dbadmin” to compare with; did you mean “db-admin”?",
  ],
  "a role in CEL, by its key": [
    `{ if: 'args["role"] in ["dbadmin", "read-logs"]' }`,
    "if: There is no role “dbadmin” to compare with; did you mean “db-admin”?",
  ],
  "a cluster as an argument in CEL": [
    `{ if: 'args.cluster == "pord"' }`,
    "if: There is no cluster “pord” to compare with; did you mean “prod”?",
  ],
  "an argument's name in CEL": [
    "{ if: 'has(args.replica)' }",
    "if: There is no argument “replica” to compare with; did you mean “replicas”?",
  ],
};

describe("a word that matches nothing is a warning", () => {
  for (const [name, [when, says]] of Object.entries(warnings))
    test(name, () => assert.deepEqual(load(when).warnings, [`c.yaml:13: policy.rules[0].when.${says}`]));

  test("and what can be typed, or may exist in a cluster, is none", () => {
    const right = [
      "{ args: { role: ['db-*', read-logs], as: TOKEN, for: [2h, 120m], person: ['@U001', U002, me], cluster: prod } }",
      "{ kinds: [deployment.apps, gateway.mesh.example, 'certificate.*', membership] }",
      `{ if: 'args.role == "db-admin" && has(args.replicas) && place.kind != ""' }`,
      `{ if: 'place.labels.role == "anything"' }`,
    ];
    for (const when of right) assert.equal(load(when).warnings, undefined, when);
  });
});

test("an argument matches however it is spelled: 2h is 120m, and a person has an @ or none", () => {
  const isLet = (when: string, args: Readonly<Record<string, string>>) =>
    decidePolicy(load(when).policy, makeQuestion({ verb: "grant", args })).kind === "allow";
  assert.ok(isLet("{ args: { for: 2h } }", { for: "120m" }));
  assert.ok(isLet("{ args: { for: 90m } }", { for: "1h30m" }));
  assert.ok(isLet("{ args: { for: 1h30m } }", { for: "90m" }));
  assert.ok(isLet("{ args: { as: TOKEN } }", { as: "token" }));
  assert.ok(isLet("{ args: { person: '@U001' } }", { person: "U001" }));
  assert.ok(!isLet("{ args: { for: 2h } }", { for: "2m" }));
  assert.ok(!isLet("{ args: { person: '@U001' } }", { person: "U002" }));
});
