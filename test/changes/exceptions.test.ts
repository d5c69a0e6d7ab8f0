// Tests which further verbs a difference counts as, given the verb that was typed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { furtherEffects } from "../../src/changes/exceptions.ts";

const restart = {
  object: { kind: { kind: "Deployment", resource: "deployments", group: "apps" } },
  before: { spec: { template: {} } },
  after: { spec: { template: { metadata: { annotations: { restartedAt: "today" } } } } },
};

const furtherVerbs = (verbs, intent) => furtherEffects(restart, { verbs, intent, text: "" }).map(({ verb }) => verb);

test("a patch of the template also counts as a restart", () => {
  assert.deepEqual(furtherVerbs(["patch"], "apply"), ["restart"]);
});

test("what a command names by its verb or by its intent does not count a second time", () => {
  assert.deepEqual(furtherVerbs(["helm upgrade", "restart"], "apply"), []);
  assert.deepEqual(furtherVerbs(["bounce"], "restart"), []);
});

test("neither a rollback nor a release counts as a restart", () => {
  for (const verb of ["rollback", "set image"]) assert.deepEqual(furtherVerbs([verb], verb), []);
});

test("neither the creation nor the deletion of a workload counts as a restart", () => {
  for (const side of [{ before: null }, { after: null }])
    assert.deepEqual(furtherEffects({ ...restart, ...side }, { verbs: ["apply"], intent: "apply", text: "" }), []);
});
