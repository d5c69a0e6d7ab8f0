// Tests that a cluster's name means the accepted cluster, whatever the kubeconfig leads to.
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type SampleCluster, startSampleCluster } from "../../demo/cluster/cluster.ts";
import { DEMO_BOT, demoTokens } from "../../demo/cluster/seed/demo.ts";
import { runDoctor } from "../../src/cli/doctor.ts";
import {
  approve,
  oneApproval,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { startGateway, startTwin } from "../support/gateway.ts";
import { bindingOf, clusterNamesOf, grantAndApprove, startGrantsTestEnv } from "../support/grants.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { advanceTime, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, dev, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

const uidOf = (cluster: SampleCluster) =>
  String(cluster.objects.get({ kind: "Namespace", name: "kube-system" })?.metadata.uid);
const kubeconfigOf = ({ directory }: TestEnv): string => join(directory, "kubeconfig");
const scale = "scale production:shop/search 3 because of load";
const another = /Another cluster answers as production/;

async function restart(testEnv: TestEnv): Promise<void> {
  await testEnv.idle();
  await testEnv.stopBot();
  await testEnv.startBot();
}

async function doctorSays({ configFile }: TestEnv): Promise<string> {
  const lines: string[] = [];
  await runDoctor({ file: configFile, env: {}, write: (text) => lines.push(text) });
  return lines.join("");
}

async function clusterEvents(testEnv: TestEnv) {
  await testEnv.stopBot();
  const records = (await testEnv.records()).filter(({ code }) => code.startsWith("cluster."));
  return records.map(({ code, details }) => [code, details.uid]);
}

test("Guarantee (policy): Another cluster under an accepted name takes no change until that is approved", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const twin = await startTwin(t);
  await testEnv.startBot();
  twin.kubeconfig(DEMO_BOT, kubeconfigOf(testEnv));
  await restart(testEnv);
  await restart(testEnv);
  for (const command of [scale, `${scale} --dry-run`, "policy"])
    assert.match(await sendCommand(testEnv, ana, command), another, command);
  assert.match(await sendCommand(testEnv, ana, "get pods -n shop"), /cart/);
  assert.match(await doctorSays(testEnv), /FAIL {2}identity of cluster production: Another cluster answers/);
  const card = await requestChange(testEnv, ana, "policy apply because we rebuilt it");
  const shown = await waitForCardText(testEnv, card, /Accept another cluster as production/);
  assert.ok(shown.includes(uidOf(twin)) && shown.includes(uidOf(testEnv.cluster)), shown);
  assert.match(await sendCommand(testEnv, ana, scale), another);
  assert.deepEqual(writesOf(twin), []);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  await requestAndComplete(testEnv, ana, scale);
  assert.doesNotMatch(await sendCommand(testEnv, ana, "policy"), another);
  assert.deepEqual([writesOf(testEnv.cluster).length, writesOf(twin).length], [0, 1]);
  assert.deepEqual(await clusterEvents(testEnv), [
    ["cluster.accepted", uidOf(testEnv.cluster)],
    ["cluster.replaced", uidOf(twin)],
    ["cluster.accepted", uidOf(twin)],
  ]);
});

test("Guarantee (execution): Each write first asks the cluster who it is, so a gateway can't lead it to another", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const twin = await startTwin(t);
  const gateway = await startGateway(t, kubeconfigOf(testEnv), testEnv.cluster);
  await testEnv.startBot();
  const card = await requestChange(testEnv, ana, scale);
  await testEnv.idle();
  gateway.leadTo(twin);
  await approve(testEnv, ben, card);
  assert.match(await waitForCardText(testEnv, card, /failed/), another);
  assert.deepEqual(writesOf(twin), []);
  gateway.leadTo(testEnv.cluster);
  await requestAndComplete(testEnv, ana, scale);
  assert.doesNotMatch(await sendCommand(testEnv, ana, "policy"), another);

  gateway.leadTo(twin);
  twin.failNext({ path: "/api/v1/namespaces/kube-system" }, { status: 403 });
  const blind = await requestAndComplete(testEnv, ana, "restart production:shop/cart because it hangs", /failed/);
  assert.match(blind, /no permission to get the namespace kube-system/);
  assert.deepEqual(writesOf(twin), []);
});

test("the same cluster at another address and with another token needs no approval", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot();
  const tokens = demoTokens((user) => `rotated-${user}`);
  const moved = await startSampleCluster({ name: "production", from: testEnv.cluster.kept(), tokens, podReadyMs: 20 });
  t.after(() => moved.stop());
  moved.kubeconfig(DEMO_BOT, kubeconfigOf(testEnv));
  await restart(testEnv);
  await requestAndComplete(testEnv, ana, scale);
  assert.deepEqual(await clusterEvents(testEnv), [["cluster.accepted", uidOf(moved)]]);
});

test("Guarantee (policy): A cluster that did not answer at first leaves its name to no cluster at another address", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const twin = await startTwin(t);
  await startGateway(t, kubeconfigOf(testEnv), null);
  await testEnv.startBot();
  twin.kubeconfig(DEMO_BOT, kubeconfigOf(testEnv));
  await restart(testEnv);
  assert.match(await sendCommand(testEnv, ana, scale), /answers as production has not been accepted/);
  const line = /`countersign (accept cluster [^`]+)`/.exec(await doctorSays(testEnv))?.[1] ?? "";
  const file = join(testEnv.directory, "data", "accept-policy");
  writeFileSync(file, line);
  await restart(testEnv);
  assert.ok(!existsSync(file), "it works once");
  await requestAndComplete(testEnv, ana, scale);
});

test("two new sample clusters of one name are two", async (t) => {
  const clusters = await Promise.all([1, 2].map(() => startSampleCluster({ tokens: {} })));
  t.after(async () => void (await Promise.all(clusters.map((one) => one.stop()))));
  assert.equal(new Set(clusters.map(uidOf)).size, 2);
});

test("Guarantee (access): A grant does not count as ended because it is missing in another cluster", async (t) => {
  const testEnv = await startGrantsTestEnv(t);
  const twin = await startTwin(t);
  const gateway = await startGateway(t, kubeconfigOf(testEnv), testEnv.cluster);
  const clock = new JumpClock();
  await testEnv.startBot({ clock, clusterNamesOf });
  const id = await grantAndApprove(
    { testEnv, clock, port: 0, mint: () => assert.fail("no token is asked for") },
    `grant <@${dev}> read-logs on shop for 1h because of an alarm`,
  );
  await testEnv.idle();
  gateway.leadTo(twin);
  await advanceTime({ testEnv, clock }, 2 * 3_600_000);
  await testEnv.idle();
  await testEnv.stopBot();
  assert.deepEqual(
    (await testEnv.records()).filter(({ code }) => code === "grant.ended"),
    [],
  );
  gateway.leadTo(testEnv.cluster);
  await testEnv.startBot({ clock, clusterNamesOf });
  const gone = testEnv.slack.waitUntil(() => (bindingOf(testEnv.cluster, id) ? undefined : true), "its end", 60_000);
  await withFastTime(clock, gone);
  assert.deepEqual(writesOf(twin), []);
});
