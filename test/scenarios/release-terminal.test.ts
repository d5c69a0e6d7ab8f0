// Tests that a terminal prints what may follow a release, as commands that work there.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sharedAgentTestEnv } from "../support/agents.ts";
import { goodImage, job } from "../support/applied.ts";
import { configMap } from "../support/config-maps.ts";
import { offeredIn, opsOptions, runApproved, writeFiles } from "../support/ops.ts";
import { faultOnce, isWriteTo } from "../support/scenario-steps.ts";

const testEnv = await sharedAgentTestEnv(opsOptions);
const { cluster } = testEnv;

const dataOf = (name: string) => cluster.objects.get({ kind: "ConfigMap", namespace: "shop", name })?.data;

function apply(names: readonly string[], value: string) {
  const files = names.map((name) => [`${name}.json`, JSON.stringify(configMap(name, { value }))]);
  return runApproved(testEnv, `apply -f ${writeFiles(testEnv, Object.fromEntries(files))}`);
}

test("a release that stops prints the commands for its rest and for its undo", async () => {
  faultOnce(cluster, isWriteTo("rest-b"), { status: 403 });
  const stopped = await apply(["rest-a", "rest-b"], "1");
  assert.equal(stopped.code, 5);
  assert.equal((await runApproved(testEnv, offeredIn(stopped.err, "Try the rest"))).code, 0);
  assert.deepEqual(dataOf("rest-b"), { value: "1" });

  faultOnce(cluster, isWriteTo("rest-b"), { status: 403 });
  const again = await apply(["rest-a", "rest-b"], "2");
  assert.equal((await runApproved(testEnv, offeredIn(again.err, "Plan the undo"))).code, 0);
  assert.deepEqual(dataOf("rest-a"), { value: "1" });
});

test("a release that succeeds prints the command that deletes what left its files, and no undo", async () => {
  await apply(["left-a", "left-b"], "1");
  const { out } = await apply(["left-a"], "2");
  assert.doesNotMatch(out, /Plan the undo/);
  assert.equal(offeredIn(out, "Delete what left the file"), "delete production:shop/configmap/left-b");
});

test("the steps of a replaced Job tell its deletion from its creation, and no undo is offered", async () => {
  const applyJob = (spec: object) =>
    runApproved(testEnv, "apply -f -", { stdin: JSON.stringify(job("twice", goodImage, spec)) });
  await applyJob({});
  const { all } = await applyJob({ activeDeadlineSeconds: 0 });
  assert.match(all, /job\/twice: written, Its deletion was accepted\.\n.*job\/twice: written, Written as approved/);
  assert.doesNotMatch(all, /Plan the undo/);
});
