// Tests which objects, keys and risks belong to each question about an edit.
import assert from "node:assert/strict";
import { test } from "node:test";
import { verbs } from "../../../src/commands/index.ts";
import { fullName } from "../../../src/core/kube/kube.ts";
import { word } from "../../../src/core/verbs/params.ts";
import { editSideEffects, withEdits } from "../../../src/dispatch/plan/edit-questions.ts";
import { withUpgradeRisks } from "../../../src/dispatch/plan/question.ts";
import { makePlace, makeQuestion } from "../../approvals/make.ts";
import { refTo } from "../../commands/make.ts";

const workload = (name) => ({ ...refTo("Deployment"), name });
const user = (name, restarts = true) => ({ object: workload(name), labels: {}, restarts });
const riskOf = (name, kind) => ({ kind, level: "medium", says: "", object: fullName(workload(name)) });
const risks = [riskOf("ledger", "helm-owns"), riskOf("cart", "scale-down")];

const contextFor = (verb, plan) => ({
  action: verbs.get(verb),
  args: { data: "MODE=fast" },
  plan: { changes: [], risks: [], ...plan },
  environmentOf: () => "production",
});

test("only a question about the verb that sets keys gets the keys and the workloads that it reaches", () => {
  const plan = { affected: [user("ledger")] };
  const [restart, apply] = [makeQuestion({ verb: "restart" }), makeQuestion({ verb: "apply" })];
  assert.deepEqual(withEdits(contextFor("restart", plan), restart), restart);
  assert.deepEqual(withEdits(contextFor("set config", plan), apply), apply);
});

test("a workload is added as a target unless a target has its kind, namespace and name", () => {
  const context = contextFor("set config", { affected: [user("ledger")] });
  const added = (place) => {
    const question = makeQuestion({ verb: "set config", places: [makePlace({ name: "ledger", ...place })] });
    const [, ...others] = withEdits(context, question).places;
    return others.map(({ kind, namespace, name }) => `${namespace}/${kind}/${name}`);
  };
  assert.deepEqual(added({}), []);
  for (const other of [{ kind: "configmap" }, { namespace: "data" }, { name: "cart" }])
    assert.deepEqual(added(other), ["shop/deployment.apps/ledger"], JSON.stringify(other));
});

test("the restart of a workload has its own risks, and not those of another", () => {
  const context = contextFor("set config", { affected: [user("ledger")], risks });
  const [restart] = withEdits(context, makeQuestion({ verb: "set config" })).implied;
  assert.deepEqual([restart.verb, restart.risks], ["restart", ["helm-owns"]]);
});

test("rules see the keys that are given, also if the question leaves out another required argument", () => {
  const context = contextFor("set config", {});
  const params = { ...context.action.params, owner: word({ usage: "OWNER", summary: "who owns the keys" }) };
  const asked = withEdits({ ...context, action: { ...context.action, params } }, makeQuestion({ verb: "set config" }));
  assert.deepEqual(asked.sets, [{ key: "MODE", value: "fast" }]);
});

const withChecksum = (sum) => ({ spec: { template: { metadata: { annotations: { "checksum/config": sum } } } } });
const configMap = {
  object: workload("settings"),
  before: { data: { MODE: "slow" } },
  after: { data: { MODE: "fast" } },
};
const restarted = { object: workload("ledger"), before: withChecksum("1"), after: withChecksum("2") };
const changes = [{ kind: "commit", objects: [configMap, restarted] }];

test("a commit's restart is a side effect unless the plan already restarts that very workload", () => {
  const sideEffects = (...affected) =>
    editSideEffects(contextFor("set config", { changes, affected })).map(({ sideEffect }) => sideEffect);
  assert.deepEqual(sideEffects(user("ledger")), []);
  assert.deepEqual(sideEffects(user("ledger", false)), ["The commit also changes ledger"]);
  assert.deepEqual(sideEffects(user("cart")), ["The commit also changes ledger"]);
});

test("a side effect has the risks of its own object only", () => {
  const [sideEffect] = editSideEffects(contextFor("set config", { changes, risks }));
  assert.deepEqual(sideEffect.risks, ["helm-owns"]);
});

test("a verb that sets no keys is not asked about the keys of its commit", () => {
  assert.deepEqual(editSideEffects(contextFor("restart", { changes })), []);
});

test("an edit through Helm is also asked with the risks of the whole upgrade, and a rollback is not", () => {
  const asked = (verb) => withUpgradeRisks({ risks, typedAs: { verb, risks: [] } }).map((step) => step.risks);
  assert.deepEqual(asked("set env"), [["helm-owns", "scale-down"]]);
  assert.deepEqual(asked("rollback"), []);
});
