// Tests that the card names a broken StatefulSet pod that blocks its own fix, and offers to delete it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { DEMO_BROKEN_IMAGES } from "../../demo/cluster/seed/demo.ts";
import { statefulSet } from "../../demo/cluster/seed/workload.ts";
import { podState } from "../../src/kubernetes/pod-state.ts";
import { ask, errorsOf, idOf, until } from "../support/scenario-steps.ts";
import { ana, ben, finn, startTestEnv } from "../support/test-env.ts";

const good = "registry.acme.example/shop/ledger:v1";

test("a rollout that waits for a broken pod says so, and the pod is deleted from the card", async (t) => {
  const testEnv = await startTestEnv(t);
  const { objects } = testEnv.cluster;
  const release = (image: string) => objects.put(statefulSet({ namespace: "shop", name: "ledger", image }));
  const states = () =>
    objects
      .list("Pod", "shop")
      .filter(({ metadata }) => metadata.name.startsWith("ledger-"))
      .map((pod) => podState(JSON.parse(JSON.stringify(pod))).trouble?.reason ?? "well");
  const become = async (...wanted: readonly string[]) => {
    while (states().join() !== wanted.join()) await setTimeout(20);
  };
  release(good);
  await become("well", "well");
  release(DEMO_BROKEN_IMAGES[0] ?? "");
  await become("well", "Error");
  await testEnv.startBot();

  const card = await ask(testEnv, `set image sts/ledger *=${good} because v2 is broken`, "ledger");
  for (const voter of [ben, finn]) await testEnv.vote(voter, card, "approve");
  const stuck = await until(testEnv, card, "ledger-1");
  assert.match(JSON.stringify(stuck.blocks), /is broken, and its StatefulSet replaces it only once it is deleted/);
  await testEnv.press(ana, card, "run-command");
  const deletion = await testEnv.card(
    (one) => one.text.includes("Delete Pod ledger-1") && one.text.includes("waits to be approved"),
  );
  assert.match(JSON.stringify(deletion.blocks), new RegExp(`${idOf(card)} waits for it`));
  for (const voter of [ben, finn]) await testEnv.vote(voter, deletion, "approve");
  const done = await until(testEnv, card, "is done and verified");
  assert.doesNotMatch(JSON.stringify(done.blocks), /its StatefulSet replaces/);
  assert.deepEqual(errorsOf(testEnv), []);
});
