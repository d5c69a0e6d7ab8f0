// Tests what the policy is asked about the workloads that an edit reaches, and about the side effects of its commit.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { verbs } from "../../src/commands/index.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { AffectedWorkload } from "../../src/core/policy/edited.ts";
import type { Plan } from "../../src/core/records/plan.ts";
import { editSideEffects, withEdits } from "../../src/dispatch/plan/edit-questions.ts";
import { makePlace, makePlan, makeQuestion } from "../approvals/make.ts";
import { loadRules, outcome, twoApprovals } from "../approvals/yaml-policy.ts";

const [sample] = makePlan("").changes;
assert.ok(sample?.kind === "object");
const workload = (name: string) => ({ ...sample.object, name });

const contextFor = (verb: string, args: Record<string, string>, plan: Partial<Plan>) => ({
  action: verbs.get(verb) ?? assert.fail(verb),
  args,
  plan: { changes: [], risks: [], ...plan },
  environmentOf: () => "production",
});

function decide(verb: string, kind: string, affected: Partial<AffectedWorkload>, rule: string): string {
  const plan = { affected: [{ object: workload("ledger"), labels: { tier: "1" }, replicas: 3, ...affected }] };
  const question = makeQuestion({ verb, places: [makePlace({ kind, name: "other", operation: "update" })] });
  const { policy } = loadRules([twoApprovals, `{ name: it, ${rule} }`]);
  return outcome(decidePolicy(policy, withEdits(contextFor(verb, {}, plan), question)));
}

const denying = (when: string) => `when: { ${when} }, deny: No.`;

test("Guarantee (policy): Each user of a ConfigMap is a target of “set config”, and each that restarts is decided as a restart", () => {
  const ask = (affected: Partial<AffectedWorkload>, when: string) =>
    decide("set config", "configmap", affected, denying(when));
  assert.equal(ask({}, "names: ledger"), "it");
  assert.equal(ask({ labels: null }, 'labels: { tier: "2" }'), "it");
  assert.equal(ask({}, "verbs: restart"), "2 of platform");
  assert.equal(ask({ restarts: true }, 'verbs: restart, args: { target: "*/ledger" }'), "it");
  const risks = [{ kind: "helm-owns", level: "medium", says: "", object: "" }] as const;
  assert.equal(ask({ restarts: true, risks }, "verbs: restart, risks: helm-owns"), "it");
  assert.equal(ask({ restarts: true, risks }, "verbs: set config, risks: helm-owns"), "2 of platform");
});

test("rules on a workload and its replicas hold for its autoscaler", () => {
  const ask = (rule: string) => decide("autoscale", "scaledobject.keda.sh", { scalesTo: [0, 30] }, rule);
  for (const when of [
    ...["names: ledger", "kinds: deployment.apps", 'labels: { tier: "1" }', "verbs: autoscale, names: ledger"],
    ...['verbs: scale, args: { replicas: "0" }', "if: place.replicas.after > place.replicas.before * 3"],
  ])
    assert.equal(ask(denying(when)), "it", when);
  assert.equal(ask("when: { verbs: scale }, allow: true, limits: { replicas: 29 }"), "it");
  assert.equal(ask("when: { verbs: scale }, allow: true, limits: { replicas: 30 }"), "2 of platform");
});

test("a risk that the same apply lacks relaxes nothing", () => {
  const cheap = "{ name: it, when: { actions: change, risks: scale-down }, allow: true, replaces: production }";
  const plan = { affected: [{ object: workload("ledger"), labels: {}, scalesTo: [1] }] };
  const risks = [{ kind: "scale-down", level: "medium", says: "", object: "" }] as const;
  const context = contextFor("autoscale", {}, { ...plan, risks });
  const question = withEdits(context, makeQuestion({ verb: "autoscale", risks: ["scale-down"] }));
  assert.equal(outcome(decidePolicy(loadRules([twoApprovals, cheap]).policy, question)), "2 of platform");
});

const deployment = (container: JsonObject, annotations: JsonObject = {}) => ({
  spec: { template: { metadata: { annotations }, spec: { containers: [{ name: "app", ...container }] } } },
});
const withVariables = (variables: Record<string, string>) =>
  deployment({ env: Object.entries(variables).map(([name, value]) => ({ name, value })) });

/** The keys of each side effect of `set env web LOG_LEVEL=debug`, by its object. */
function sideEffects(after: Readonly<Record<string, JsonObject>>) {
  const objects = Object.entries(after).map(([name, state]) => ({
    ...sample,
    object: workload(name),
    before: deployment({}),
    after: state,
  }));
  const plan = { changes: [{ kind: "commit", objects }] } as unknown as Plan;
  const steps = editSideEffects(contextFor("set env", { variables: "LOG_LEVEL=debug" }, plan));
  return Object.fromEntries(steps.map(({ places, sets }) => [places[0]?.name, sets]));
}

test("Guarantee (policy): A value in Git or Helm that reaches another key or workload is decided there too, and is not recorded", () => {
  const debug = withVariables({ LOG_LEVEL: "debug" });
  const typed = { key: "LOG_LEVEL", value: "debug" };
  assert.deepEqual(sideEffects({ web: debug }), {});
  assert.deepEqual(sideEffects({ web: debug, worker: debug }), { worker: [typed] });
  assert.deepEqual(sideEffects({ web: withVariables({ LOG_LEVEL: "debug", DSN: "pw?log=debug" }) }), {
    web: [typed, { key: "DSN" }],
  });
  const others = {
    changed: withVariables({ LOG_LEVEL: "trace" }),
    args: deployment({ args: ["--debug"] }),
    restarted: deployment({}, { "checksum/config": "1" }),
  };
  assert.deepEqual(sideEffects({ web: debug, ...others }), {
    changed: [typed, { key: "LOG_LEVEL" }],
    args: [],
    restarted: [typed],
  });
});

test("a key that a commit removes elsewhere does not count as the typed value", () => {
  const limited = (memory: string) => deployment({ resources: { limits: { memory } } });
  const objects = [
    { ...sample, object: workload("web"), before: limited("512Mi"), after: limited("1Gi") },
    { ...sample, object: workload("worker"), before: limited("512Mi"), after: deployment({}) },
  ];
  const plan = { changes: [{ kind: "commit", objects }] } as unknown as Plan;
  const steps = editSideEffects(contextFor("set resources", { limits: "memory=1Gi" }, plan));
  assert.deepEqual(
    steps.map(({ sets }) => sets),
    [[{ key: "limits.memory" }]],
  );
});

test("a rule on restart also restricts a new variable or limit of a CronJob", () => {
  const { policy } = loadRules([twoApprovals, `{ name: it, ${denying("verbs: restart")} }`]);
  const places = [makePlace({ kind: "cronjob.batch", name: "nightly", operation: "update" })];
  for (const verb of ["set env", "set resources"])
    assert.equal(outcome(decidePolicy(policy, makeQuestion({ verb, places }))), "it");
});
