// Tests the ways that are no plain write, while a gateway leads to a copy of the cluster that differs only in its identity.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { test } from "node:test";
import { startSampleCluster } from "../../demo/cluster/cluster.ts";
import { demoTokens } from "../../demo/cluster/seed/demo.ts";
import { revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { at } from "../../src/core/json/json.ts";
import {
  approve,
  oneApproval,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { startGateway } from "../support/gateway.ts";
import { startGitTestEnv } from "../support/git.ts";
import { useFakeHelm } from "../support/helm-release.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { advanceTime, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, writesOf } from "../support/test-env.ts";
import { makeBotAdmin, rollOut, workload } from "./ways/stage.ts";

const another = /Another cluster answers as production/;

test("a cluster is replaced while the bot runs", async (t) => {
  useFakeHelm(t);
  const testEnv = await startGitTestEnv(t, { config: oneApproval });
  const { cluster } = testEnv;
  makeBotAdmin(testEnv);
  cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "web" } });
  const annotations = { "meta.helm.sh/release-name": "solo", "meta.helm.sh/release-namespace": "web" };
  const solo = (tag: string) => workload("solo", { namespace: "web", tag, annotations });
  await rollOut(testEnv, [solo("v2")], "helm");
  cluster.objects.put(revisionSecret({ name: "solo", revision: 1, objects: [solo("v1")], status: "superseded" }));
  cluster.objects.put(revisionSecret({ name: "solo", revision: 2, objects: [solo("v2")], status: "deployed" }));
  const gateway = await startGateway(t, join(testEnv.directory, "kubeconfig"), cluster);
  const clock = new JumpClock();
  await testEnv.startBot({ clock, pace: noRateLimit });

  async function leadToCopy() {
    await testEnv.idle();
    const uid = String(cluster.objects.get({ kind: "Namespace", name: "kube-system" })?.metadata.uid);
    const from = JSON.parse(JSON.stringify(cluster.kept()).replaceAll(uid, randomUUID()));
    const copy = await startSampleCluster({
      name: "production",
      from,
      tokens: demoTokens((user) => `token-of-${user}`),
    });
    t.after(() => copy.stop());
    gateway.leadTo(copy);
    return copy;
  }
  t.afterEach(() => gateway.leadTo(cluster));

  await t.test("Guarantee (git): No commit is planned from an app that was read in another cluster", async () => {
    const scale = "scale marketing/coupons 3 --dry-run";
    assert.match(await sendCommand(testEnv, ana, scale), /by pull request/);
    await leadToCopy();
    assert.match(await sendCommand(testEnv, ana, scale), another);
  });

  await t.test("Guarantee (execution): Helm writes nothing to another cluster", async () => {
    const card = await requestChange(testEnv, ana, "helm rollback solo -n web because it fails");
    const copy = await leadToCopy();
    await approve(testEnv, ben, card);
    assert.match(await waitForCardText(testEnv, card, /failed|Not confirmed|is done/), another);
    assert.deepEqual(writesOf(copy), []);
  });

  await t.test(
    "Guarantee (execution): A temporary change is undone only in the cluster where it was made",
    async () => {
      const isAutomated = () => JSON.stringify(at(testEnv.app(), "spec", "syncPolicy")) === before;
      const before = JSON.stringify(at(testEnv.app(), "spec", "syncPolicy"));
      await requestAndComplete(testEnv, ana, "suspend coupons for 10m because of a test");
      const copy = await leadToCopy();
      await advanceTime({ testEnv, clock }, 11 * 60_000);
      await testEnv.idle();
      assert.deepEqual([writesOf(copy), isAutomated()], [[], false]);
      gateway.leadTo(cluster);
      await withFastTime(clock, waitFor("the end of the suspension", isAutomated));
    },
  );
});
