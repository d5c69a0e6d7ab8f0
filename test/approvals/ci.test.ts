// Tests the rule condition `ci` with known and unknown results, in decisions, policy cases and replays.
import assert from "node:assert/strict";
import { test } from "node:test";
import { demoConfig } from "../../demo/config.ts";
import { neededCiConditions } from "../../src/approvals/policy/match-ci.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { recordedQuestion } from "../../src/approvals/simulate/recorded-question.ts";
import { PolicyReplayer } from "../../src/approvals/simulate/replay.ts";
import { buildSimulatedQuestion, casesContext } from "../../src/cli/policy-question.ts";
import { readGiven } from "../../src/cli/policy-tests/given.ts";
import { given } from "../../src/cli/policy-tests/schema.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { readSetting } from "../../src/core/config/settings.ts";
import type { AuditRecord } from "../../src/core/records/audit.ts";
import type { CiResult } from "../../src/core/records/ci.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { makePolicy, makeQuestion, makeRule } from "./make.ts";

const workflow = "acme/shop/ci.yml";
const green = makePolicy([makeRule("green", { ci: { workflow, is: "passed" } }, { kind: "allow" })]);
const red = makePolicy([
  makeRule("all", {}, { kind: "allow" }),
  makeRule("red", { ci: { workflow, is: "not-passed" } }, { kind: "deny", reason: "Red." }),
]);
const asked = (result?: CiResult) => makeQuestion(result === undefined ? {} : { ci: { [workflow]: result } });

test("Guarantee (delivery): If a CI result is unknown, rules that restrict apply and rules that allow do not", () => {
  for (const policy of [green, red])
    assert.deepEqual(
      [asked("passed"), asked("not-passed"), asked()].map((one) => decidePolicy(policy, one).kind),
      ["allow", "deny", "deny"],
    );
});

test("a halt neither waits for a CI result nor is denied by one", () => {
  const halt = makeQuestion({ verb: "halt", places: [] });
  assert.deepEqual(neededCiConditions(red, halt), []);
  assert.equal(decidePolicy(red, halt).kind, "allow");
  const rules = red.rules.map((rule) =>
    rule.match.ci === undefined ? rule : { ...rule, match: { ...rule.match, verbs: ["*", "restart"] } },
  );
  assert.equal(decidePolicy({ ...red, rules }, halt).kind, "allow");
});

test("the steps of a runbook get the CI result too", () => {
  const whole = makeQuestion({ verb: "run runbook", places: [], steps: [{ ...asked(), step: "one" }] });
  assert.equal(neededCiConditions(red, whole).length, 1);
  assert.equal(decidePolicy(red, whole).kind, "deny");
  assert.equal(decidePolicy(red, { ...whole, ci: { [workflow]: "passed" } }).kind, "allow");
});

test("a replay uses the recorded CI result", () => {
  const differences = [asked("passed"), asked()].map((question) => {
    const replaying = new PolicyReplayer(red);
    replaying.take({
      code: "request.created",
      details: { needs: "", question: recordedQuestion(question) },
    } as unknown as AuditRecord);
    return replaying.result().differing.length;
  });
  assert.deepEqual(differences, [0, 1]);
});

test("a case gives the CI result, and a configuration that can't work is refused", (t) => {
  const text = demoConfig("/data", [
    { name: "production", environment: "production", kubeconfig: "/k", context: null },
  ]);
  const load = (verb: string, more = "") =>
    readConfig(
      writeTemporaryFile(
        t,
        "c.yaml",
        text.replace(
          "{ verbs: delete, kinds: namespace }",
          `{ verbs: ${verb}, ci: { workflow: ${workflow}, is: not-passed } }`,
        ) + more,
      ),
    );
  const config = load("restart");
  const kinds = ["passed", "not-passed"].map((result) => {
    const one = readSetting(given, {
      verb: "restart",
      who: { groups: ["engineers"] },
      places: ["production:shop/"],
      ci: { [workflow]: result },
    });
    return decidePolicy(config.policy, buildSimulatedQuestion(config, readGiven(one, [], casesContext(config)).given))
      .kind;
  });
  assert.deepEqual(kinds, ["approvals", "deny"]);
  assert.throws(() => load("logs"), /counts only for changes/);
  assert.throws(
    () =>
      load(
        "restart",
        "github-actions: [{ url: https://github.example, repositories: [a/b], protects: { environments: [c] } }]",
      ),
    /Only a GitHub App/,
  );
});
