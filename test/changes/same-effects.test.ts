// Tests that a plan tells the policy the arguments of each verb whose effect it has.

import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { recordedQuestion } from "../../src/approvals/simulate/recorded-question.ts";
import { impliedByPlan } from "../../src/changes/implied-verbs.ts";
import { sameEffects } from "../../src/changes/same-effects.ts";
import { canaryParams } from "../../src/commands/canary/canary.ts";
import type { PreviewedChange } from "../../src/core/records/object-change.ts";
import { makeQuestion } from "../approvals/make.ts";
import { loadRules } from "../approvals/yaml-policy.ts";

test("a rule on the arguments of switch or promote sees those of a patch", () => {
  for (const [resource, group, after, effect] of [
    ["services", "", { spec: { selector: { track: "green" } } }, { verb: "switch", args: { label: "track=green" } }],
    ["rollouts", "argoproj.io", { spec: { strategy: { canary: {} } } }, { verb: "promote", args: { full: "" } }],
  ] as const) {
    const change = { object: { kind: { resource, group } }, before: {}, after } as unknown as PreviewedChange;
    assert.deepEqual(
      sameEffects(change, "")
        .flat()
        .find(({ args }) => args),
      effect,
    );
  }
});

test("Guarantee (policy): A rule that restricts a canary by any of its arguments holds for the patch of a route", () => {
  const kind = { resource: "httproutes", singular: "httproute", group: "gateway.networking.k8s.io" };
  const object = { cluster: "production", kind, namespace: "shop", name: "web" };
  const changes = [{ kind: "object", operation: "update", object, before: {}, after: { spec: { rules: [] } } }];
  const implied = impliedByPlan({ changes }, { verb: "patch", args: {}, intent: "apply" }, () => "production");
  assert.deepEqual(["target", ...implied.find(({ verb }) => verb === "canary").unknownArgs], Object.keys(canaryParams));
  const question = makeQuestion({ verb: "patch", implied });
  const decided = (condition: string, effect: string) => {
    const rules = [
      "{ name: patches, when: { verbs: patch }, allow: true }",
      `{ name: careful, when: { verbs: canary, ${condition} }, ${effect} }`,
    ];
    return decidePolicy(loadRules(rules).policy, question).kind;
  };
  for (const effect of ["deny: No.", "approvals: { count: 2, from: platform }"]) {
    for (const condition of [
      "args: { backend: v2 }",
      `if: 'has(args.steps) && args.steps == "100"'`,
      `if: '"every" in args'`,
    ])
      assert.notEqual(decided(condition, effect), "allow", condition);
    for (const condition of ['args: { target: "*/other" }', `if: 'args.target.endsWith("/other")'`])
      assert.equal(decided(condition, effect), "allow", condition);
  }
});

test("a taint that evicts counts as a drain that may lose data and bare pods", () => {
  const after = { spec: { taints: [{ key: "repair", effect: "NoExecute" }] } };
  const effects = sameEffects({ object: { kind: { resource: "nodes", group: "" } }, before: {}, after }, "");
  assert.deepEqual(effects.flat().at(-1), { verb: "drain", unknownArgs: ["deleteEmptydirData", "force"] });
});

const deployment = {
  cluster: "production",
  kind: { resource: "deployments", singular: "deployment", group: "apps" },
  namespace: "shop",
  name: "web",
};
const withEnv = (env, image = "web:1") => ({
  spec: { template: { spec: { containers: [{ name: "web", image, env }] } } },
});
const impliedBy = (command, after) => {
  const changes = [{ kind: "object", operation: "update", object: deployment, before: withEnv([]), after }];
  return impliedByPlan({ changes }, { args: {}, ...command }, () => "production");
};

test("the typed verb changes what a difference counts as only by the listed exceptions", () => {
  const after = withEnv([{ name: "MODE", value: "live" }], "web:2");
  for (const [verb, intent, expected] of [
    ["apply", "apply", "set image, restart, set env"],
    ["helm upgrade", "apply", "apply, set image, restart, set env"],
    ["set env", "apply", "apply, set image, restart"],
    ["set image", "set image", "set env"],
    ["rollback", "rollback", ""],
  ])
    assert.equal(
      impliedBy({ verb, intent }, after)
        .map((one) => one.verb)
        .join(", "),
      expected,
      verb,
    );
});

test("Guarantee (secrets): Rules see the plain values of a manifest, and the audit log gets none of them", () => {
  const env = [
    { name: "MODE", value: "live" },
    { name: "DB_PASSWORD", value: "hunter2-hunter2" },
  ];
  const implied = impliedBy({ verb: "apply", intent: "apply" }, withEnv(env));
  assert.doesNotMatch(JSON.stringify(implied), /hunter2/);

  const question = makeQuestion({ verb: "apply", implied });
  const decided = (value) => {
    const denial = `{ name: mode, when: { verbs: set env, sets: { MODE: ${value} } }, deny: No. }`;
    const only = { ...question, implied: impliedBy({ verb: "apply", intent: "apply" }, withEnv(env.slice(0, 1))) };
    return decidePolicy(loadRules(["{ name: all, when: { verbs: apply }, allow: true }", denial]).policy, only).kind;
  };
  assert.deepEqual([decided("live"), decided("test")], ["deny", "allow"]);

  const recorded = JSON.stringify(recordedQuestion({ ...question, steps: [{ ...question, step: "one" }] }));
  assert.match(recorded, /MODE/);
  assert.doesNotMatch(recorded, /live/);
});
