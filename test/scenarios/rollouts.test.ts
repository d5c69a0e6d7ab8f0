// Tests Argo Rollouts under rules written for older verbs, and a promotion whose response is lost.
import assert from "node:assert/strict";
import { test } from "node:test";
import { at } from "../../demo/cluster/json.ts";
import { seedRollouts } from "../../demo/cluster/seed/rollouts.ts";
import { until } from "../cluster/until.ts";
import { approve, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { accountUser, grantAccountRights, noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { withPolicy } from "../support/shared-test-env.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

test("Guarantee (delivery): Rules on “rollback” and “resume” also apply to the Rollout commands", async (t) => {
  const args = '{ target: "production:releases/rollouts.argoproj.io/recommender" }';
  const policy = `policy:
  rules:
    - { name: all, when: { actions: [read, change] }, allow: true }
    - { name: back, when: { verbs: rollback, args: ${args} }, deny: Not back. }
    - { name: ahead, when: { verbs: resume, args: ${args} }, deny: Not ahead. }
`;
  const only = (command: string) => ({ namespace: "releases", steps: [{ name: "only", command }] });
  const runbooks = withRunbooks({ stop: only("abort recommender"), again: only("retry recommender") });
  const testEnv = await startTestEnv(t, { config: (text) => runbooks(withPolicy(policy)(text)) });
  grantAccountRights(testEnv);
  testEnv.cluster.objects.edit(
    { kind: "ClusterRole", name: `runbooks-${accountUser}` },
    { rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }] },
  );
  const { objects } = testEnv.cluster;
  const where = { kind: "Rollout", namespace: "releases", name: "recommender" };
  const has = (field: string) =>
    until({ what: field, withinMs: 60_000 }, async () => at(objects.get(where), "status", field));
  seedRollouts(objects);
  await testEnv.startBot({ pace: noRateLimit });
  await has("pauseConditions");
  for (const verb of ["abort", "undo"])
    assert.match(await sendCommand(testEnv, ana, `${verb} recommender`), /Not back/);
  assert.match(await sendCommand(testEnv, ana, "promote recommender"), /Not ahead/);
  // Before the run starts, also where the step has no plan today.
  assert.match(await sendCommand(testEnv, ana, "run stop"), /Not back/);
  assert.match(await sendCommand(testEnv, ana, "run again"), /Not ahead/);
  objects.editStatus(where, { abort: true });
  await has("abortedAt");
  assert.match(await sendCommand(testEnv, ana, "retry recommender"), /Not ahead/);
});

test("Guarantee (delivery): A promotion whose response is lost does not also promote the next step", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { cluster } = testEnv;
  const status = () => cluster.objects.get({ kind: "Rollout", namespace: "releases", name: "recommender" })?.status;
  seedRollouts(cluster.objects);
  await testEnv.startBot({ pace: noRateLimit });
  await until({ what: "the first pause", withinMs: 60_000 }, async () => at(status(), "pauseConditions"));
  const card = await requestChange(testEnv, ana, "promote recommender");
  const path = /recommender\/status$/;
  // Two dry runs and one read come before the write. After it, the bot's reads fail until the Rollout waits again.
  cluster.failNext({ method: "PATCH", path }, { slowMs: 1, times: 2 });
  cluster.failNext({ method: "PATCH", path }, { dropReplyAfterEffect: true });
  cluster.failNext({ method: "GET", path }, { slowMs: 1 });
  cluster.failNext({ method: "GET", path }, { reset: true, times: 100 });
  await approve(testEnv, ben, card);
  await until({ what: "the next pause", withinMs: 60_000 }, async () =>
    at(status(), "currentStepIndex") === 3 ? at(status(), "pauseConditions") : undefined,
  );
  cluster.clearFaults();
  assert.match(
    await waitForCardText(testEnv, card, /unknown|interrupted|failed|done/),
    /Outcome unknown.*not sent again/,
  );
  assert.deepEqual([at(status(), "currentStepIndex"), at(status(), "phase")], [3, "Paused"]);
});
