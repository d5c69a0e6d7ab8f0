// The contract tests of verbs on a Deployment whose pods a Rollout runs, on the fake or the real controller.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { releaseOf, rollout } from "../../demo/cluster/seed/rollouts.ts";
import { selectorOf } from "../../demo/cluster/seed/workload.ts";
import { at, numberAt, textAt } from "../../src/core/json/json.ts";
import { until } from "../cluster/until.ts";
import { objectOf } from "../support/backup-tools.ts";
import { messageText, requestAndComplete, sendCommand, waitForCardText } from "../support/chat.ts";
import { ana, ben } from "../support/test-env.ts";
import { atPause, ended, namespace, type RolloutHarness } from "./rollouts.ts";

export async function workloadRefContract(t: TestContext, bed: RolloutHarness): Promise<void> {
  const { place } = bed;
  const done = async (command: string) =>
    assert.match(await requestAndComplete(place, ana, command, ended), /is done and verified/);
  const eventually = (what: string, check: () => Promise<boolean>) =>
    until({ what, withinMs: 60_000 }, async () => (await check()) || undefined);

  async function install(deployment: string, name: string, { replicas = 0, scaleDown = "never" } = {}) {
    const selector = { matchLabels: selectorOf(deployment) };
    const spec = { replicas, selector, template: releaseOf(deployment, "v1") };
    const workloadRef = { apiVersion: "apps/v1", kind: "Deployment", name: deployment, scaleDown };
    const strategy = { canary: { steps: [{ setWeight: 50 }, { pause: {} }] } };
    await bed.put(objectOf("apps", `${namespace}/Deployment/${deployment}`, { spec }));
    await bed.put(rollout(name, { replicas: 2, selector, workloadRef, strategy }));
    await eventually(
      `${name} is healthy`,
      async () => textAt(await bed.get("Rollout", name), "status", "phase") === "Healthy",
    );
  }

  async function doneOncePromoted(command: string, name: string, tag: string) {
    const card = await atPause(place, command, name);
    assert.match(messageText(card), new RegExp(`run by Rollout ${name} `));
    await done(`promote ${namespace}/rollout/${name} --full`);
    assert.match(await waitForCardText(place, card, ended), /is done and verified.*Fully rolled out/s);
    await eventually(`all pods run ${tag}`, async () => {
      const pods = await Promise.all((await bed.pods(name)).map((pod) => bed.get("Pod", pod)));
      return pods.length === 2 && pods.every((pod) => textAt(pod, "spec", "containers", 0, "image").endsWith(tag));
    });
  }

  await Promise.all([
    install("till", "till"),
    install("ledger", "books", { replicas: 1 }),
    install("quotes", "offers", { replicas: 1, scaleDown: "onsuccess" }),
    install("rates", "fares", { replicas: 1, scaleDown: "progressively" }),
  ]);

  await t.test(
    "Guarantee (delivery): A change to the Deployment in a Rollout's workloadRef is reported as done only when the Rollout's pods run the new template",
    async () => {
      await doneOncePromoted("set image releases/till *=registry.example/till:v2", "till", "v2");
      await doneOncePromoted("rollback releases/till", "till", "v1");
      await doneOncePromoted("rollback releases/rollout/till", "till", "v2");
      await doneOncePromoted("set image releases/ledger *=registry.example/ledger:v2", "books", "v2");
    },
  );

  await t.test("status and diagnose tell of the Rollout, and a release that is aborted has failed", async () => {
    const command = "set image releases/till *=registry.example/till:v3";
    const card = await atPause(place, command, "till");
    assert.match(await sendCommand(place, ben, command), /Rollout till has not rolled it out/);
    const status = await sendCommand(place, ana, "status releases/till");
    assert.match(status, /paused.*(?:of 2 pods ready|ready, 2 wanted).*Rollout till: 2 of 2 ready.*50% of the pods/s);
    assert.doesNotMatch(status, /scaled-to-zero|0 of 0/);
    assert.match(await sendCommand(place, ana, "status releases"), /rollout\/till runs the pods of Deployment till/);
    assert.match(await sendCommand(place, ana, "diagnose releases/till"), /rollout.*50% of the pods/is);
    await done("abort releases/till");
    assert.match(await waitForCardText(place, card, ended), /failed.*Rollout till was aborted/s);
    assert.match(await sendCommand(place, ana, "diagnose releases/till"), /is failing.*was aborted/s);
    await done("rollback releases/till");
  });

  await t.test("verbs that would miss the Rollout's pods are refused with a command that works", async () => {
    for (const [deployment, name] of Object.entries({
      till: "till",
      ledger: "books",
      quotes: "offers",
      rates: "fares",
    }))
      for (const [verb, rest] of [
        ["restart", ""],
        ["pause", ""],
        ["resume", ""],
        ["scale", " 3"],
      ])
        assert.match(
          await sendCommand(place, verb === "scale" ? ana : ben, `${verb} releases/${deployment}${rest}`),
          new RegExp(`run by Rollout ${name} .*/ops ${verb} \\S+:releases/rollout/${name}${rest}`, "s"),
        );
    for (const replicas of [3, 1]) {
      await done(`scale releases/rollout/till ${replicas}`);
      assert.equal(numberAt(await bed.get("Rollout", "till"), 0, "status", "replicas"), replicas);
    }
    assert.equal(at(await bed.get("Deployment", "till"), "spec", "replicas"), 0);
    assert.match(
      await requestAndComplete(place, ana, "scale releases/ledger 0", ended),
      /leave the pods of its Rollout running/,
    );
  });
}
