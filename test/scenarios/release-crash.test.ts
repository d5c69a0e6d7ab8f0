// Kills the bot around each write of a release, and tests that no write is repeated and that the undo knows every object.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { at } from "../../src/core/json/json.ts";
import { applySteps, goodImage, job } from "../support/applied.ts";
import { annotated, nextImage, workload } from "../support/applied-releases.ts";
import type { CrashPoint } from "../support/bot-child.ts";
import { approve, idOf, oneApproval, requestChange, waitForCardText } from "../support/chat.ts";
import { configMap } from "../support/config-maps.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { someOf } from "../support/property-runs.ts";
import { writesFor } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const leaseOverMs = 40_000;

/** The writes of the second version, in their order. */
const writes = [
  "PATCH configmaps/new",
  "PATCH configmaps/settings",
  "DELETE jobs/migrate",
  "PATCH jobs/migrate",
  "PATCH deployments/web",
  "DELETE configmaps/old",
];

const points: Readonly<Record<string, Omit<CrashPoint, "times">>> = {
  "before the call": { when: "after", word: "write.intended" },
  "after the call": { when: "before", word: "write.done" },
  "after the record": { when: "after", word: "write.done" },
};

const cases = writes.flatMap((write, index) =>
  Object.entries(points).map(([name, point]) => ({
    name: `${write}: ${name}`,
    write,
    point: { ...point, times: index + 1 },
  })),
);

/** The fence after a crash gives the request's annotation to another manager. Taking it back changes only the owners. */
function isTakeover({ body }: { body: string }): boolean {
  const { metadata = {}, ...rest } = JSON.parse(body || "{}");
  return Object.keys(rest).length === 0 && Object.keys(metadata).join() === "uid,resourceVersion,managedFields";
}

const fileOf = (app: string, image: string, extra: string) => [
  configMap(`${app}-${extra}`, { a: "1" }),
  configMap(`${app}-settings`, { image }),
  annotated(job(`${app}-migrate`, image), { "helm.sh/hook": "pre-install,pre-upgrade" }),
  workload(`${app}-web`, image),
];

test("Guarantee (crashes): A crash at any write of a release loses no member and repeats no write", async (t) => {
  const config = (text: string) => `${oneApproval(text)}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;
  const env = await startTestEnv(t, { config });
  const { cluster } = env;
  const { request } = applySteps(env);
  let aheadMs = 0;
  const bot = new CrashingBot(env, () => Date.now() + aheadMs, {}, { BOT_PACE: "none" });
  t.after(() => bot.end());
  await bot.start();

  const ended = (card: Message) =>
    waitForCardText(env, card, /(verified|failed|not confirmed|unknown outcome|must look) \(r-/);
  async function complete(card: Message): Promise<string> {
    await approve(env, ben, card);
    assert.match(await ended(card), /Done and verified/);
    return idOf(card);
  }

  async function play(app: string, write: string, point: CrashPoint): Promise<void> {
    const get = (kind: string, name: string) =>
      cluster.objects.get({ kind, namespace: "shop", name: `${app}-${name}` });
    await complete(await request(fileOf(app, goodImage, "old"), `--release ${app}`));

    const card = await request(fileOf(app, nextImage, "new"), `--release ${app} --prune`);
    await bot.arm(point);
    await approve(env, ben, card);
    await bot.gone();
    aheadMs += leaseOverMs;
    await bot.start();

    // A Job may have run and gone, so a person decides to create it again.
    const needsPerson = write === "PATCH jobs/migrate" && point.word === "write.intended";
    const ids = [idOf(card)];
    assert.match(await ended(card), needsPerson ? /1 unknown \(.*\), \d not sent/ : /Done and verified/);
    if (needsPerson) ids.push(await complete(await requestChange(env, ana, `apply --continue ${idOf(card)}`)));

    const sent = ids.flatMap((id) => writesFor(cluster, id)).filter((write) => !isTakeover(write));
    const names = sent.map(({ method, path }) => `${method} ${path.split("/").slice(-2).join("/")}`);
    assert.deepEqual(
      names.map((name) => name.replace(`${app}-`, "")),
      writes,
    );

    await complete(await requestChange(env, ana, `undo ${ids.at(-1)}`));
    assert.equal(get("ConfigMap", "new"), undefined);
    assert.deepEqual(get("ConfigMap", "old").data, { a: "1" });
    assert.deepEqual(get("ConfigMap", "settings").data, { image: goodImage });
    assert.equal(at(get("Deployment", "web"), "spec", "template", "spec", "containers", 0, "image"), goodImage);
  }

  // Each case starts a process.
  for (const [number, { name, write, point }] of someOf(cases).entries())
    await t.test(name, () => play(`app${number}`, write, point));

  await bot.stop();
});
