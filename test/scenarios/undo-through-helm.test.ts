// Tests `--undo-if-worse` where the change is a Helm upgrade, with the fake `helm`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { revisionSecret } from "../../demo/cluster/seed/helm.ts";
import type { Message } from "../../demo/slack/records.ts";
import { numberAt, textAt } from "../../src/core/json/json.ts";
import { approve, oneApproval, requestAndComplete, requestChange, sendCommand } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { installRelease, storedRelease, useFakeHelm, webChart } from "../support/helm-release.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { shop, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, eve, startTestEnv } from "../support/test-env.ts";
import { cardSaying, failPulls, withRules } from "../support/undo-if-worse.ts";
import { makeBotAdmin } from "./ways/stage.ts";

const names = ["plain", "revised", "patched", "hooked", "halted", "ruled", "restarted"];
const imageOf = (name: string, tag: string): string => `registry.example/${name}:${tag}`;
const command = (name: string): string => `set image ${name} app=${imageOf(name, "bad")} --via helm --undo-if-worse`;
const noWayBack = {
  name: "no-way-back",
  when: { verbs: "helm upgrade", args: { release: "ruled", set: "*=v1" } },
  deny: "Only forwards.",
};

test("the undo of a Helm upgrade", async (t) => {
  useFakeHelm(t);
  const testEnv = await startTestEnv(t, {
    // The other images start well, and their tests fail the pulls after their own steps. So no verdict can come before those.
    imageTrouble: { [imageOf("plain", "bad")]: "missing" },
    config: (text) => withRules(oneApproval(text), noWayBack),
  });
  const { objects } = testEnv.cluster;
  makeBotAdmin(testEnv);
  for (const name of names) installRelease(testEnv, webChart(name));
  const readyPods = (name: string) => numberAt(objects.get(shop(name)), 0, "status", "availableReplicas");
  await waitFor("the pods", () => names.every((name) => readyPods(name) === 2));
  const clock = new JumpClock();
  await testEnv.startBot({ clock, pace: noRateLimit });
  const imageNow = (name: string) =>
    textAt(objects.get(shop(name)), "spec", "template", "spec", "containers", 0, "image");
  const stored = (name: string) => storedRelease(testEnv, "shop", name);
  const soon = (card: Message, text: RegExp) => withFastTime(clock, cardSaying(testEnv, card, text));

  /** Resolves when the bad image runs, and has done no harm yet. */
  async function upgrade(name: string): Promise<Message> {
    const card = await requestChange(testEnv, ana, command(name));
    await approve(testEnv, ben, card);
    await cardSaying(testEnv, card, /Done and verified/);
    await testEnv.idle();
    return card;
  }

  function store(name: string, release: { readonly version: number }): void {
    const secret = revisionSecret({ name, revision: release.version, status: "deployed", objects: [] });
    const data = { release: btoa(gzipSync(JSON.stringify(release)).toString("base64")) };
    objects.put({ ...secret, metadata: { ...secret.metadata, namespace: "shop" }, data });
  }

  await t.test(
    "Guarantee (delivery): An upgrade that makes things worse is undone by another, which was approved with it",
    async () => {
      assert.match(
        await sendCommand(testEnv, ana, `${command("plain")} --dry-run`),
        /Undo if worse.*plain:v1.*by helm upgrade.*hook pre-upgrade: \S*plain-migrate.*plain:bad → \S*plain:v1/s,
      );
      const card = await requestChange(testEnv, ana, command("plain"));
      await approve(testEnv, ben, card);
      await soon(card, /Undone and verified by r-/);
      assert.deepEqual([stored("plain").version, imageNow("plain")], [3, imageOf("plain", "v1")]);
    },
  );

  await t.test("Guarantee (delivery): The undo of an upgrade keeps the values of a further revision", async () => {
    const card = await upgrade("revised");
    clock.jump(5_000);
    await requestAndComplete(testEnv, ana, "scale revised 3 --via helm");
    failPulls(testEnv, "revised");
    await soon(card, /Undone and verified/);
    assert.deepEqual([stored("revised").version, imageNow("revised")], [4, imageOf("revised", "v1")]);
    assert.equal(numberAt(objects.get(shop("revised")), 0, "spec", "replicas"), 3);
  });

  await t.test(
    "Guarantee (delivery): The undo of an upgrade takes back no change that was made outside Helm",
    async () => {
      const card = await upgrade("patched");
      objects.edit(shop("patched"), { spec: { replicas: 3 } });
      await waitFor("the third pod", () => readyPods("patched") === 3);
      failPulls(testEnv, "patched");
      await soon(card, /would also take back what was changed outside Helm/);
      assert.equal(stored("patched").version, 2);
    },
  );

  await t.test(
    "Guarantee (delivery): An upgrade is not undone if that would run another hook than was approved",
    async () => {
      const card = await upgrade("hooked");
      const release = stored("hooked");
      const changed = (text: string): string => text.replaceAll("Never", "OnFailure");
      for (const template of release.chart.templates) template.data = btoa(changed(atob(template.data)));
      store("hooked", JSON.parse(changed(JSON.stringify(release))));
      failPulls(testEnv, "hooked");
      assert.match(await soon(card, /NOT undone/), /A hook of the release has changed/);
      assert.equal(stored("hooked").version, 2);
    },
  );

  await t.test("the rules for `helm upgrade` hold for the undo, before the change is made", async () => {
    assert.match(await sendCommand(testEnv, ana, command("ruled")), /Only forwards/);
  });

  await t.test(
    "an undo that was due before a restart of the bot is made once after it, also after a further revision",
    async () => {
      const card = await upgrade("restarted");
      await sendCommand(testEnv, eve, "halt because something is wrong");
      failPulls(testEnv, "restarted");
      await soon(card, /is on hold/);
      await testEnv.stopBot();
      assert.equal(stored("restarted").version, 2);
      store("restarted", { ...stored("restarted"), version: 3 });
      await testEnv.startBot({ clock, pace: noRateLimit });
      await requestAndComplete(testEnv, eve, "unhalt because it is fine");
      await soon(card, /Undone and verified by r-/);
      await testEnv.idle();
      assert.deepEqual([stored("restarted").version, imageNow("restarted")], [4, imageOf("restarted", "v1")]);
    },
  );

  await t.test("a halt holds the undo until its window ends", async () => {
    const card = await upgrade("halted");
    await sendCommand(testEnv, eve, "halt because something is wrong");
    failPulls(testEnv, "halted");
    await soon(card, /is on hold/);
    await testEnv.idle();
    clock.jump(11 * 60_000);
    await soon(card, /NOT undone/);
    assert.equal(stored("halted").version, 2);
  });
});
