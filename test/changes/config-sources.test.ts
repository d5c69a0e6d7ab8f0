// Tests that a rule on keys holds wherever a workload would get another value for such a key.

import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { impliedByPlan } from "../../src/changes/implied-verbs.ts";
import { sideEffectQuestions } from "../../src/dispatch/plan/side-effects.ts";
import { makeQuestion } from "../approvals/make.ts";
import { loadRules } from "../approvals/yaml-policy.ts";

const ref = (singular, group, name) => ({
  cluster: "production",
  kind: { resource: `${singular}s`, singular, group },
  namespace: "shop",
  name,
});

const workload = ({ volumes = [], ...container }) => ({
  spec: { template: { spec: { containers: [{ name: "web", image: "web:1", ...container }], volumes } } },
});

const update = (before, after) => ({
  kind: "object",
  operation: "update",
  object: ref("deployment", "apps", "web"),
  before: workload(before),
  after: workload(after),
});

const creation = (data) => ({
  kind: "object",
  operation: "create",
  object: ref("configmap", "", "old"),
  before: null,
  after: { data },
});

const fromAll = (name, more = {}) => ({ envFrom: [{ configMapRef: { name }, ...more }] });
const fromKey = (name, key, variable = key) => ({
  env: [{ name: variable, valueFrom: { configMapKeyRef: { name, key } } }],
});
const fromFiles = (name) => ({
  volumes: [{ name: "settings", configMap: { name } }],
  volumeMounts: [{ name: "settings", mountPath: "/etc/web" }],
});
const literal = (name, value) => ({ env: [{ name, value }] });

const conditions = {
  env: "verbs: set env",
  config: "verbs: set config",
  named: "verbs: set config, kinds: configmap, names: old",
};

/** The names of the conditions under which a denial of `PAYMENTS_*` refuses the question. */
function refusedBy(question): string {
  const refuses = (condition) => {
    const denial = `{ name: payments, when: { ${condition}, sets: { "PAYMENTS_*": "*" } }, deny: No. }`;
    const { policy } = loadRules(["{ name: all, when: { actions: change }, allow: true }", denial]);
    return decidePolicy(policy, question).kind === "deny";
  };
  return Object.keys(conditions)
    .filter((name) => refuses(conditions[name]))
    .join(" ");
}

/** A verb such as `patch` has keys of its own, which say nothing about variables. */
function typed(verb, change) {
  const implied = impliedByPlan({ changes: [change] }, { verb, args: {}, intent: "apply" }, () => "production");
  return makeQuestion({ verb, implied, ...(verb !== "apply" && { sets: [{ key: "other", value: "1" }] }) });
}

function waiting(change, own = []) {
  const changes = [{ kind: "commit", objects: own, waiting: { objects: [change] }, sameAs: [], apps: [] }];
  const asked = { verb: "rollback", args: {} };
  const steps = sideEffectQuestions({ plan: { changes, risks: [] }, asked, environmentOf: () => "production" });
  return makeQuestion({ verb: "rollback", steps });
}

const all = "env config named";
const shadowed = { envFrom: [...fromAll("old").envFrom, { secretRef: { name: "mine" } }] };

const cases = [
  ["another ConfigMap for envFrom", update(fromAll("old"), fromAll("new")), all],
  ["another prefix", update(fromAll("old"), fromAll("old", { prefix: "X_" })), all],
  ["a Secret that overrides the ConfigMap", update(fromAll("old"), shadowed), all],
  ["a renamed container without envFrom", update(fromAll("old"), { name: "other" }), all],
  ["a renamed container without the variable", update(literal("PAYMENTS_MODE", "live"), { name: "other" }), "env"],
  ["another ConfigMap for a variable", update(fromKey("old", "PAYMENTS_MODE"), fromKey("new", "PAYMENTS_MODE")), all],
  [
    "another key for a variable",
    update(fromKey("old", "PAYMENTS_MODE", "M"), fromKey("old", "b", "M")),
    "config named",
  ],
  ["a new variable from a ConfigMap", update({}, fromKey("new", "mode", "PAYMENTS_MODE")), "env config"],
  ["another ConfigMap for a volume", update(fromFiles("old"), fromFiles("new")), "config named"],
  ["a ConfigMap that is created with the key", creation({ PAYMENTS_MODE: "sandbox" }), "config named"],
  ["a ConfigMap that is created without it", creation({ LOG_LEVEL: "debug" }), ""],
  ["another ConfigMap for another variable", update(fromKey("old", "LOG_LEVEL"), fromKey("new", "LOG_LEVEL")), ""],
  ["a new image beside the same sources", update(fromAll("old"), { ...fromAll("old"), image: "web:2" }), ""],
];

test("Guarantee (policy): A rule on keys holds for a change of where a workload gets them", () => {
  for (const [name, change, expected] of cases)
    for (const verb of ["apply", "patch"]) assert.equal(refusedBy(typed(verb, change)), expected, `${verb}: ${name}`);
});

test("the users of a generated ConfigMap get only the keys that set config names", () => {
  assert.equal(refusedBy(typed("set config", update(fromAll("old"), fromAll("new")))), "");
});

test("Guarantee (git): A commit that waits meets the rules of each verb that it amounts to", () => {
  for (const [name, change, expected] of cases) assert.equal(refusedBy(waiting(change)), expected, name);
});

test("a waiting key does not count if the bot's own commit overwrites it", () => {
  const [live, sandbox] = ["live", "sandbox"].map((value) => literal("PAYMENTS_MODE", value));
  const change = update(live, { ...sandbox, image: "web:2" });
  assert.equal(refusedBy(waiting(change)), "env");
  assert.equal(refusedBy(waiting(change, [update(sandbox, live)])), "");
});
