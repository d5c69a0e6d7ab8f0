// Tests commands that Slack delivers minutes after they were typed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import { sendCommand } from "../support/chat.ts";
import {
  lineOf,
  pressLabel,
  startIncidentTestEnv,
  until,
  waitForEphemeral,
  waitForPost,
  withIncidents,
} from "../support/incidents.ts";
import { slackClock } from "../support/slack-clock.ts";
import { ana, writesOf } from "../support/test-env.ts";

test("commands that come late", async (t) => {
  let lateMs = 240_000;
  const free = { name: "free", when: { verbs: "scale", groups: "engineers", assurance: "directory" }, allow: true };
  const reads = {
    ...free,
    name: "others",
    when: { ...free.when, verbs: ["apply", "halt", "unhalt", "status", "incident"] },
  };
  const testEnv = await startIncidentTestEnv(t, {
    config: (text) => {
      const config = parse(withIncidents()(text));
      return stringify({
        ...config,
        shortCommands: { grow: "scale cart" },
        policy: { ...config.policy, rules: [free, reads] },
      });
    },
    slack: { clock: { ...slackClock, now: () => slackClock.now() - lateMs } },
  });
  const { slack, cluster } = testEnv;
  const bot = `<@${slack.botUser}>`;
  const told = (says: RegExp, deed: () => Promise<unknown>) => waitForEphemeral(testEnv, ana, says, deed);
  const mention = (text: string, says = /Nothing was done.* 4m late/, more = {}) =>
    told(says, () => slack.as(ana).say("#payments", `${bot} ${text}`, more));
  const lastTs = () => slack.messages("#payments").findLast(({ user }) => user === ana)?.ts ?? "";
  const editLast = (text: string) => () => slack.as(ana).edit("#payments", lastTs(), `${bot} ${text}`);
  const press = (offer, says: RegExp) => told(says, () => pressLabel(testEnv, ana, offer, "Run it now"));

  await t.test(
    "Guarantee (slack): A change that Slack delivers late is offered with its age, and does not start",
    async () => {
      for (const text of ["scale cart 7", "grow 8", "incident the cart is down", "unhalt because it is over"])
        await mention(text);
      await told(/4m late: scale cart 9/, () => slack.as(ana).say("@countersign", "scale cart 9"));
      await told(/4m late: scale cart 1/, () =>
        slack.as(ana).say("#payments", "!scale cart 1", { threadTs: lastTs() }),
      );
      for (const text of ["status cart", "scale cart 7 --dry-run"])
        assert.doesNotMatch(lineOf(await mention(text, /cart/)), /4m late/);
      await testEnv.idle();
      assert.deepEqual(writesOf(cluster), []);
      assert.equal(slack.channel("#inc-1-cart"), undefined);
    },
  );

  await t.test("Guarantee (slack): The button of a late command runs only what was offered, once", async () => {
    const edited = await mention("scale cart 4");
    await told(/already handled/, editLast("scale cart 0"));
    await press(edited, /its message was edited/);
    await slack.as(ana).remove("#payments", lastTs());
    await press(edited, /your message is deleted/);
    const offer = await mention("grow 5");
    await testEnv.stopBot();
    await testEnv.start();
    await press(offer, /Scale .* to 5/);
    await waitForPost(testEnv, "#payments", /to 5.*done/);
    await press(offer, /already used/);
    assert.equal(writesOf(cluster).length, 1);
  });

  await t.test("a question or a form that a late command raises has its age", async () => {
    for (const text of ["scale cart", "apply", "scale it to 3", "could you scale cart to 3", "exec cart -- ls | wc"])
      assert.notDeepEqual(pressablesOf((await mention(text)).blocks), [], text);
  });

  await t.test("the button runs it with its file", async () => {
    const manifest = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "banner", namespace: "shop" },
      data: { a: "b" },
    };
    const fileIds = [slack.as(ana).upload("banner.yaml", stringify(manifest)).id];
    await press(await mention("apply", /4m late: apply and its attachment/, { fileIds }), /banner/);
    await until(testEnv, () => writesOf(cluster).some(({ path }) => path.includes("configmaps")));
  });

  await t.test("Guarantee (slack): A late halt still halts, and a message that has run is not offered", async () => {
    await mention("halt because a script is looping", /Halt all changes/);
    await waitForPost(testEnv, "#payments", /Halt all changes.*done/);
    assert.deepEqual(pressablesOf((await told(/already handled/, editLast("scale cart 6"))).blocks), []);
    assert.match(await sendCommand(testEnv, ana, "halt because it goes on"), /already halted/);
  });

  await t.test("the age of an edited command counts from the edit, also if the bot's clock is ahead", async () => {
    await mention("status cart", /cart/);
    await testEnv.idle();
    lateMs = 0;
    testEnv.clock.jump(120_000);
    await told(/Allow .*again/, editLast("unhalt because it is over"));
  });
});
