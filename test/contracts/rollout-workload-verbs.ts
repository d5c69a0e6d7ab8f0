// The contract tests of the verbs that Rollouts share with Deployments, on the fake or the real controller.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { releaseOf, rollout } from "../../demo/cluster/seed/rollouts.ts";
import { service } from "../../demo/cluster/seed/workload.ts";
import { at, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import { until } from "../cluster/until.ts";
import {
  approve,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  sendCommandUntilSettled,
  waitForCardText,
} from "../support/chat.ts";
import { ana, ben } from "../support/test-env.ts";
import { atPause, ended, namespace, type RolloutHarness } from "./rollouts.ts";

export async function workloadVerbsContract(t: TestContext, bed: RolloutHarness): Promise<void> {
  const { place } = bed;
  const done = async (command: string) =>
    assert.match(await requestAndComplete(place, ana, command, ended), /is done and verified/);
  const eventually = (what: string, check: () => Promise<boolean>) =>
    until({ what, withinMs: 60_000 }, async () => (await check()) || undefined);
  const read = (command: string) => sendCommand(place, ben, `${command} -n ${namespace}`);

  const plain = releaseOf("feed", "v1");
  const containers = [{ name: "proxy", image: "registry.example/proxy:v1" }, ...listAt(plain, "spec", "containers")];
  const template = { ...plain, spec: { ...mapAt(plain, "spec"), containers } };
  const canary = { steps: [{ setWeight: 50 }, { pause: {} }] };
  const blueGreen = { activeService: "stock", autoPromotionEnabled: false, scaleDownDelaySeconds: 1 };
  await bed.put(service({ namespace, name: "stock" }));
  await bed.put(rollout("feed", { replicas: 2, template, strategy: { canary } }));
  await bed.put(rollout("stock", { replicas: 1, template: releaseOf("stock", "v1"), strategy: { blueGreen } }));
  await bed.migrate("tips", "advice");
  for (const name of ["feed", "stock", "tips"])
    await eventually(
      `${name} is healthy`,
      async () => at(await bed.get("Rollout", name), "status", "phase") === "Healthy",
    );

  await t.test(
    "Guarantee (delivery): A new image of a Rollout is reported as done only when it is fully promoted",
    async () => {
      for (const [name, container] of Object.entries({ feed: "feed", stock: "stock", tips: "advice" })) {
        const image = `registry.example/${container}:v2`;
        const card = await atPause(place, `set image ${namespace}/${name} ${container}=${image}`, name);
        assert.match(await read(`set image ${name} ${container}=${image}`), /has not rolled it out/);
        await done(`promote ${namespace}/${name}`);
        assert.match(await waitForCardText(place, card, ended), /is done and verified.*Fully rolled out/s);
        await eventually(`all pods of ${name} run v2`, async () => {
          const pods = await Promise.all((await bed.pods(name)).map((pod) => bed.get("Pod", pod)));
          const runs = (pod: (typeof pods)[number]) =>
            listAt(pod, "spec", "containers").some((one) => at(one, "image") === image);
          return pods.length > 0 && pods.every(runs);
        });
      }
      const now = listAt(await bed.get("Rollout", "feed"), "spec", "template", "spec", "containers");
      assert.deepEqual(
        now.map((one) => textAt(one, "image")),
        ["registry.example/proxy:v1", "registry.example/feed:v2"],
      );
      assert.equal(at(now[1], "ports", 0, "name"), "http");
    },
  );

  await t.test("a rollback in the middle of an update returns to the stable revision, and ends the card", async () => {
    const card = await atPause(place, `set image ${namespace}/feed feed=registry.example/feed:v3`, "feed");
    await done(`rollback ${namespace}/feed`);
    await waitForCardText(place, card, /superseded/);
    await done(`rollback ${namespace}/feed`);
    assert.match(await read("history feed"), /4 \(current\).*feed:v2.*3 \(bad\).*feed:v3/s);
  });

  await t.test("the reads find a Rollout by its name, and only its own pods", async () => {
    assert.match(await read("logs tips"), /Log of tips.* in 2 pods/s);
    assert.match(await read("history tips"), /2 \(current\).*advice:v2.*advice:v1/s);
    assert.match(await read("describe tips"), /workloadRef/);
    for (const name of ["tips", "advice"]) {
      assert.match(
        await sendCommandUntilSettled(place, ben, `events ${namespace}/${name}`, /^(?!.*replicaset\/tips-)/s),
        /replicaset\/tips-/,
      );
      assert.match(await read(`changes ${name}`), /advice:v1 → advice:v2/);
    }
  });

  await t.test("under an autoscaler, the card of a scale says that it will override", async () => {
    await eventually(
      "the autoscaler sees the Rollout",
      async () => at(await bed.get("HorizontalPodAutoscaler", "tips"), "status", "currentReplicas") === 2,
    );
    const card = await requestChange(place, ana, `scale ${namespace}/tips 3`);
    assert.match(messageText(card), /HorizontalPodAutoscaler tips keeps the replicas from 2 to 6/);
    await approve(place, ben, card);
    assert.match(await waitForCardText(place, card, ended), /is done and verified.*3 available pods/s);
    assert.equal(at(await bed.get("Deployment", "advice"), "spec", "replicas"), 0);
  });
}
