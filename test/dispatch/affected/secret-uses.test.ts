// Tests that a use of a Secret counts the same in a new workload as in an old one.

import assert from "node:assert/strict";
import { test } from "node:test";
import { furtherEffects } from "../../../src/changes/exceptions.ts";
import { withEffectRisks } from "../../../src/dispatch/affected/effect-risks.ts";

const podWith = (container: object = {}, more: object = {}) => ({
  spec: { containers: [{ name: "app", image: "app:1", ...container }], ...more },
});
const mounted = (source: object) =>
  podWith({ volumeMounts: [{ name: "v", mountPath: "/keys" }] }, { volumes: [{ name: "v", ...source }] });

const asVariable = podWith({ env: [{ name: "PIN", valueFrom: { secretKeyRef: { name: "bank", key: "pin" } } }] });
const uses = [
  [asVariable, "PIN (from Secret bank, key pin)", true],
  [podWith({ envFrom: [{ secretRef: { name: "bank" } }] }), "the variables of app (from Secret bank)", true],
  [mounted({ secret: { secretName: "bank" } }), "/keys (from Secret bank)", false],
  [
    mounted({ projected: { sources: [{ secret: { name: "bank", items: [{ key: "pin" }] } }] } }),
    "/keys (from Secret bank, key pin)",
    false,
  ],
] as const;

const holders = {
  "deployments.apps": (template: object) => ({ spec: { template } }),
  "jobs.batch": (template: object) => ({ spec: { template } }),
  "cronjobs.batch": (template: object) => ({ spec: { jobTemplate: { spec: { template } } } }),
  pods: (pod: object) => pod,
};

function effectsOf(name: keyof typeof holders, before: object | null, after: object, intent = "apply", verb = intent) {
  const [resource, group = ""] = name.split(".");
  const object = { cluster: "prod", namespace: "shop", name: "x", kind: { resource, group } };
  const states = { before: before && holders[name](before), after: holders[name](after) };
  const change = { kind: "object", object, operation: before ? "update" : "create", ...states };
  const { risks } = withEffectRisks({ changes: [change], risks: [] }, { name: verb, intent });
  const setsEnv = furtherEffects(change, { verbs: [verb], intent, text: "" }).filter(({ verb }) => verb === "set env");
  return { says: risks.map(({ kind, says }) => `${kind}: ${says}`), setsEnv };
}

test("Guarantee (policy): A use of a Secret has the same risk and rules in a new workload as in an old one", () => {
  for (const [pod, use, isVariable] of uses) {
    const ofOld = effectsOf("deployments.apps", podWith(), pod);
    assert.deepEqual(ofOld.says, [`secret-reference: A secret goes into ${use}.`]);
    assert.equal(ofOld.setsEnv.length, Number(isVariable));
    for (const name of Object.keys(holders)) assert.deepEqual(effectsOf(name, null, pod), ofOld, `${name}: ${use}`);
  }
});

test("a use that stays, a rollback, and a Secret that no container gets have no such risk", () => {
  for (const [pod] of uses) {
    assert.deepEqual(effectsOf("deployments.apps", pod, { ...pod, metadata: { labels: { a: "b" } } }).says, []);
    assert.deepEqual(effectsOf("deployments.apps", podWith(), pod, "rollback").says, []);
  }
  const plain = podWith({ env: [{ name: "PATH", value: "/bin" }] }, { imagePullSecrets: [{ name: "bank" }] });
  assert.deepEqual(effectsOf("jobs.batch", null, plain), { says: [], setsEnv: [] });
});

test("the Job of a CronJob gains no Secret, and sets no variable", () => {
  for (const verb of ["run", "backup", "validate"])
    assert.deepEqual(effectsOf("jobs.batch", null, asVariable, "run", verb), { says: [], setsEnv: [] }, verb);
});
