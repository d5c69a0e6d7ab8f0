// Plays the life of one app on real containers: from Slack's form and from a terminal, bad versions, undos and kill -9.
import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../cluster/until.ts";
import { hasEnded } from "../support/applied.ts";
import { messageText, requestIn } from "../support/chat.ts";
import { offeredIn, requestOf, startOps, writeFiles } from "../support/ops.ts";
import { ana } from "../support/test-env.ts";
import { eventually } from "./bot.ts";
import { openChat } from "./chat.ts";
import { filesOf, pushImages, type Version } from "./release/app.ts";
import { startStage } from "./release/stage.ts";

const replacedJob = ["delete jobs/migrate", "patch jobs/migrate"];
const rollouts = ["patch deployments/web", "patch deployments/worker"];

test("Guarantee (execution): An app goes out whole and comes back whole, and kill -9 loses no member and repeats no write", async (t) => {
  const { env, bot, kubectl, writesOf } = await startStage(t);
  await pushImages(["v1", "v2", "v3", "broken"]);
  const { say, waitFor } = openChat(env.slack);

  const inWeb = async (...command: string[]) => (await kubectl("exec", "deployment/web", "--", ...command)).trim();
  const migrations = async () => (await inWeb("cat", "/data/migrations")).split("\n");
  const configMaps = async () => (await kubectl("get", "configmaps", "-o", "name")).match(/(?<=\/)extra-\w+/g) ?? [];

  /** Waits until the app has no other pods, and asks both containers. */
  const runs = (page: string) =>
    eventually(`two pods that serve “${page}”`, async () => {
      const pods = (await kubectl("get", "pods", "-l", "app", "-o", "name")).trim().split("\n");
      const ask = async (pod: string) => (await kubectl("exec", pod, "--", "wget", "-qO-", "127.0.0.1:8080")).trim();
      assert.equal(pods.length, 2);
      assert.deepEqual(await Promise.all(pods.map(ask)), [page, page]);
    });

  async function approveInSlack(end: RegExp): Promise<{ id: string; said: string }> {
    const { ts, text } = await env.card((card) => card.text.includes("waits to be approved"));
    const id = requestIn(text);
    await say(`ben: approve ${id}`);

    const card = () => env.slack.messages("#platform-approvals").find((message) => message.ts === ts);
    await eventually(`the end of ${id}`, () => assert.match(card().text, hasEnded));
    await waitFor(/./);
    assert.match(card().text, end);
    return { id, said: messageText(card()) };
  }

  async function applyInForm(version: Version, end: RegExp) {
    await say("ana: apply --release shop because of the next version");
    const file = env.slack.as(ana).upload("shop.yaml", Object.values(filesOf(version)).join("---\n"));
    await env.slack.as(ana).submit({ "manifest-file": [file.id] });
    return approveInSlack(end);
  }

  /** `meanwhile` runs after Ben's approval. */
  async function inTerminal(line: string, meanwhile = async (): Promise<unknown> => null) {
    const ops = startOps(env, `${line} because of the next version`);
    const id = await requestOf(ops);
    await ops.shows(/^Card: /m);
    const [, , { code, all }] = await Promise.all([say(`ben: approve ${id}`), meanwhile(), ops.result]);
    console.log(`$ countersign ops ${line}\n${all}[exit code ${code}]`.replace(/^/gm, "  | "));
    return { id, code, all };
  }

  const applyLine = (version: Version) => `apply -f ${writeFiles(env, filesOf(version))}`;

  await t.test("the first version goes out from Slack's form", async () => {
    const { id } = await applyInForm({ tag: "v1", greeting: "hello" }, /is done and verified/);
    const storage = ["patch configmaps/settings", "patch persistentvolumeclaims/data"];
    assert.deepEqual(await writesOf(id), [...storage, "patch jobs/migrate", ...rollouts]);
    await runs("v1 hello");
    assert.deepEqual(await migrations(), ["v1"]);
  });

  await t.test("a bad version fails, and the button brings the good one back", async () => {
    const { said } = await applyInForm({ tag: "broken", greeting: "hi", extras: ["extra-bad"] }, /failed/);
    assert.match(said, /exceeded its progress deadline/);

    await say("ana: press Plan the undo");
    await waitFor(/Dry run: Undo of/);
    await say("ana: press Request it");
    await approveInSlack(/is done and verified/);
    await runs("v1 hello");
    assert.equal(await kubectl("get", "configmap/settings", "-o", "jsonpath={.data.GREETING}"), "hello");
    assert.deepEqual(await configMaps(), []);
    assert.deepEqual(await migrations(), ["v1", "broken"]);
  });

  await t.test(
    "a failed migration fails the terminal's command, and the rest goes out by the one that it prints",
    async () => {
      await inWeb("touch", "/data/locked");
      const stopped = await inTerminal(`${applyLine({ tag: "v2", greeting: "welcome" })} --release shop`);
      assert.equal(stopped.code, 5);
      assert.match(stopped.all, /2 not sent \(Deployment web and Deployment worker\)/);
      await runs("v1 hello");

      await inWeb("rm", "/data/locked");
      assert.equal((await inTerminal(offeredIn(stopped.all, "Try the rest"))).code, 0);
      await runs("v2 welcome");
    },
  );

  await t.test(
    "a bad version fails the terminal's command, and the undo that it prints brings the good one back",
    async () => {
      const bad = await inTerminal(applyLine({ tag: "broken", greeting: "hi" }));
      assert.equal(bad.code, 5);

      assert.equal((await inTerminal(offeredIn(bad.all, "Plan the undo"))).code, 0);
      await runs("v2 welcome");
    },
  );

  await t.test(
    "kill -9 between a write and its record: the release goes on, and its undo knows each object",
    async () => {
      await bot.arm({ when: "before", word: "write.done", times: 1 });
      const next = { tag: "v3", greeting: "hi", extras: ["extra-a", "extra-b"] };
      const { id, code } = await inTerminal(applyLine(next), async () => {
        await bot.gone();
        assert.deepEqual(await configMaps(), ["extra-a"]);
        await bot.start();
      });
      assert.equal(code, 0);
      const settings = ["extra-a", "extra-b", "settings"].map((name) => `patch configmaps/${name}`);
      assert.deepEqual(await writesOf(id), [...settings, ...replacedJob, ...rollouts]);
      await runs("v3 hi");

      assert.equal((await inTerminal(`undo ${id}`)).code, 0);
      await runs("v2 welcome");
      assert.deepEqual(await configMaps(), []);
    },
  );

  await t.test(
    "kill -9 while the migration runs: it runs once, the rest follows, and --prune knows each object",
    async () => {
      const before = await migrations();
      await inWeb("touch", "/data/hold");
      const { id, code } = await inTerminal(
        applyLine({ tag: "v3", greeting: "welcome", extras: ["extra-c"] }),
        async () => {
          await until({ what: "the migration's container", withinMs: 120_000, everyMs: 1_000 }, () =>
            kubectl("exec", "job/migrate", "--", "test", "-e", "/data/hold").then(() => true),
          );
          bot.kill();
          await bot.gone();
          await bot.start(1, { isLast: true });
          await inWeb("rm", "/data/hold");
        },
      );
      assert.equal(code, 0);
      assert.deepEqual(await writesOf(id), ["patch configmaps/extra-c", ...replacedJob, ...rollouts]);
      await runs("v3 welcome");
      assert.deepEqual(await migrations(), [...before, "v3"]);

      const pruned = await inTerminal(`${applyLine({ tag: "v3", greeting: "welcome" })} --release shop --prune`);
      assert.equal(pruned.code, 0);
      assert.deepEqual(await configMaps(), []);
    },
  );
});
