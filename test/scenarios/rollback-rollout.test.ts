// Tests `rollback` on an Argo Rollout.
import assert from "node:assert/strict";
import { test } from "node:test";
import { at } from "../../demo/cluster/json.ts";
import { seedRollouts } from "../../demo/cluster/seed/rollouts.ts";
import { until } from "../cluster/until.ts";
import { oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

test("rollback aborts a Rollout in the middle of an update, and undoes it afterwards", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { objects } = testEnv.cluster;
  seedRollouts(objects);
  await testEnv.startBot({ pace: noRateLimit });
  await until({ what: "the first pause", withinMs: 60_000 }, async () =>
    at(objects.get({ kind: "Rollout", namespace: "releases", name: "recommender" }), "status", "pauseConditions"),
  );
  assert.match(await requestAndComplete(testEnv, ana, "rollback recommender"), /Rollback of recommender by abort/);
  assert.match(
    await sendCommand(testEnv, ana, "rollback releases/rollout/recommender"),
    /Rollback of recommender by undo/,
  );
});
