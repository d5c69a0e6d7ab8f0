// Tests that a finished rollout counts only for a change that its pods have.
import assert from "node:assert/strict";
import { test } from "node:test";
import { watchRollout } from "../../src/dispatch/new-pods/watch-rollout.ts";

const kind = { group: "apps", version: "v1", kind: "Deployment", plural: "deployments", namespaced: true };
const object = { cluster: "production", kind, namespace: "shop", name: "web" };
const web = ({ image = "v1", level = "info", restartedAt = "0" }) => ({
  kind: "Deployment",
  spec: {
    template: {
      metadata: { annotations: { restartedAt } },
      spec: { containers: [{ name: "web", image, env: [{ name: "LEVEL", value: level }] }] },
    },
  },
});

for (const [name, written, live, expected] of [
  ["nothing else was written", { image: "v2" }, { image: "v2" }, "reached"],
  ["another field was written", { image: "v2" }, { image: "v2", level: "debug" }, "reached"],
  ["a restart followed a restart", { restartedAt: "1" }, { restartedAt: "2" }, "reached"],
  ["a restart was taken back", { restartedAt: "1" }, {}, "aborted"],
  ["its field got a third value", { image: "v2" }, { image: "v3" }, "aborted"],
  ["its value returned after a release", { level: "debug" }, { image: "v2" }, "aborted"],
])
  test(`a rollout is ${expected} if ${name}`, async () => {
    const follow = async (_goal, _signal, _progress, seen) => {
      seen(web(live));
      return { kind: "reached", message: "" };
    };
    const plan = { changes: [{ kind: "object", object, before: web({}), after: web(written) }] };
    assert.equal((await watchRollout({ follow }, { object }, { plan })).kind, expected);
  });
