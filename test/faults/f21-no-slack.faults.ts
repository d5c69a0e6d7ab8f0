// F21: Slack is away and the bot is killed. What was approved ends on time, and two people roll back on the web page.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { webSection } from "../../demo/pager/section.ts";
import { type DemoPager, startDemoPager } from "../../demo/pager/start.ts";
import { webOriginOf } from "../../demo/sign-in/addresses.ts";
import { systemClock } from "../../demo/slack/clock.ts";
import type { AuditRecord } from "../../src/core/records/audit.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { freePorts } from "../cluster/ports.ts";
import { until } from "../cluster/until.ts";
import { visit } from "../scenarios/web/visit.ts";
import { openBrowser } from "../support/browser.ts";
import { idOf, requestChange, saysOf } from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { clusterNames, seedCatalogue, withCatalogue } from "../support/grants.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { enrolPasskey } from "../support/passkeys.ts";
import { type SlackOutage, takeSlackAway } from "../support/slack-outage.ts";
import { ana, ben, chloe, finn, startTestEnv, type TestEnv } from "../support/test-env.ts";
import { seedHealthy, writtenTo } from "../support/undo-if-worse.ts";
import { type Backend, backends } from "./history/backends.ts";
import { eventually } from "./history/fleet.ts";
import { givenSeed } from "./history/random.ts";
import { Recorder } from "./history/recorder.ts";
import { count, report, within } from "./history/report.ts";
import { assertInvariants } from "./history/save.ts";
import { sized } from "./history/size.ts";

const seed = givenSeed();
const lengthMs = 10 * minuteMs;
const outages: readonly SlackOutage[] = ["unavailable", "resetting", "hanging"];

interface Stage {
  readonly testEnv: TestEnv;
  readonly bot: CrashingBot;
  readonly pager: DemoPager;
  readonly recorder: Recorder;
  readonly clock: JumpClock;
  browser(): ReturnType<typeof openBrowser>;
  leap(ms: number): void;
  /** Kills the bot, and starts another while Slack is away. */
  crash(): Promise<void>;
}

for (const backend of sized(backends, backends.slice(0, 1)))
  for (const outage of sized(outages, outages.slice(0, 1)))
    test(`F21 on ${backend.name}, Slack ${outage}: production stays operable over a kill`, async (t) => {
      const stage = await startStage(t, backend);
      const { testEnv, bot, recorder } = stage;
      const people = await enrol(stage);
      const timed = await approved(stage, "scale shop/timed 3 for 10m");
      const grant = await approved(stage, "grant me read-logs on shop for 10m because the load fails");
      const waiting = idOf(await requestChange(testEnv, ana, "restart shop/search because it leaks"));

      const bringSlackBack = takeSlackAway(testEnv.slack, outage);
      await stage.crash();
      const dueAt = await passTheirTime(stage);
      const rollback = await rollBack(stage, people);
      assert.equal(stage.pager.calls.length, 1, "only the request without a card is called for");

      bringSlackBack();
      await catchUp(stage, rollback);
      recorder.readCards();
      await bot.stop();

      const history = await recorder.history();
      const findings = await assertInvariants(history);
      for (const id of [timed, grant, waiting, rollback])
        assert.equal(history.cards?.filter(({ request }) => request === id).length, 1, `the cards of ${id}`);

      const records = history.log.map((line) => JSON.parse(line) as AuditRecord);
      const lateMs = (code: string): number => (records.find((one) => one.code === code)?.at ?? Number.NaN) - dueAt;
      const figures = [
        count("findings", 0, findings),
        within("the return begins, after the clock has passed its time", 5_000, lateMs("undo.intended")),
        within("the grant's end begins, after that", 5_000, lateMs("grant.ending")),
      ];
      report(t, { part: "F21", backend: `${backend.name}, ${outage}`, seed, figures });
    });

async function startStage(t: TestContext, backend: Backend): Promise<Stage> {
  const opened = await backend.open(t);
  const [botPort = 0, pagerPort = 0] = await freePorts(2);
  const baseUrl = webOriginOf(botPort);
  const clock = new JumpClock();
  const sections = `${webSection({ botPort, idpPort: 0, pagerPort })}limits: { commandsPerMinute: 1000 }\n`;
  const testEnv = await startTestEnv(t, {
    databaseUrl: opened.databaseUrl,
    config: (text) => withCatalogue(text).replace("port: 0", `port: ${botPort}`) + sections,
    slack: { clock: { ...systemClock, now: () => clock.now() } },
  });
  seedCatalogue(testEnv.cluster);
  await seedHealthy(testEnv, "timed");

  const pager = await startDemoPager({ port: pagerPort, webUrl: `${baseUrl}/web`, slack: testEnv.slack });
  t.after(pager.stop);
  const bot = new CrashingBot(testEnv, () => clock.now(), clusterNames, {
    BOT_PACE: "none",
    BOT_LEAPS: "between-calls",
  });
  t.after(() => bot.end());

  let aheadMs = 0;
  const recorder = new Recorder({
    testEnv,
    part: "F21",
    seed,
    backend: opened,
    aheadMs: () => aheadMs,
    isSlackAhead: true,
  });
  recorder.members({ "payments-leads": [ben, chloe], platform: [finn, ana] });
  await bot.start();
  recorder.bot("serving");

  function leap(ms: number): void {
    aheadMs += ms;
    clock.jump(ms);
    bot.leap(ms);
    recorder.clockMoved();
  }

  async function crash(): Promise<void> {
    bot.kill();
    await bot.gone();
    recorder.bot("down");
    // A Slack that hangs never notices that the sockets of the killed bot have ended.
    testEnv.slack.closeSockets();
    leap(backend.leasesMs);
    await bot.start(0);
    recorder.bot("serving");
  }

  const browser = () => openBrowser({ baseUrl, port: botPort, providers: [] });
  return { testEnv, bot, pager, recorder, clock, browser, leap, crash };
}

/** By the real enrolment, since the log's verification checks each signature against it. */
async function enrol({ testEnv, browser }: Stage) {
  const keyOf = async (user: string) => (await enrolPasskey(testEnv, browser(), user)).key;
  return { [ana]: await keyOf(ana), [ben]: await keyOf(ben), [chloe]: await keyOf(chloe) };
}

async function approved({ testEnv, recorder }: Stage, command: string): Promise<string> {
  const card = await requestChange(testEnv, ana, command);
  for (const voter of [ben, chloe]) assert.equal(await recorder.vote(voter, card, "approve"), "ok");
  await testEnv.card(({ ts, text }) => ts === card.ts && text.includes("is done"));
  return idOf(card);
}

/** Nothing but the clock may end them: after the last leap, it only waits. Returns the time after that leap. */
async function passTheirTime({ testEnv, clock, leap }: Stage): Promise<number> {
  const hasAccess = (): boolean =>
    testEnv.cluster.objects
      .list("RoleBinding", "shop")
      .some(({ metadata }) => metadata.name.startsWith("countersign-grant-"));
  assert.ok(hasAccess());
  assert.deepEqual(writtenTo(testEnv, "timed"), ["3"]);

  leap(lengthMs);
  const dueAt = clock.now();
  await eventually("the end of the grant", () => !hasAccess());
  await eventually("the return", () => writtenTo(testEnv, "timed").length > 1);
  assert.deepEqual(writtenTo(testEnv, "timed"), ["3", "2"]);
  return dueAt;
}

/** The bot is killed again between the two votes. Sessions and the first vote outlive that. */
async function rollBack(stage: Stage, keys: Awaited<ReturnType<typeof enrol>>): Promise<string> {
  const { browser, pager, recorder } = stage;
  const [anas, bens, chloes] = [
    await visit(browser(), keys[ana]),
    await visit(browser(), keys[ben]),
    await visit(browser(), keys[chloe]),
  ];
  const id = await anas.request("rollback checkout because release 42 crashes");
  const shows = (words: RegExp) =>
    until({ what: `${id} shows ${words}`, withinMs: 60_000, everyMs: 300 }, async () =>
      words.test((await anas.open(id)).text) ? true : undefined,
    );

  await eventually("the call", () => pager.calls.some(({ link }) => link.endsWith(id)));
  await shows(/pager/i);
  assert.equal(await recorder.approveOnPage(ben, { request: id, version: 1 }, () => bens.approve(id)), "ok");
  await stage.crash();
  assert.equal(await recorder.approveOnPage(chloe, { request: id, version: 1 }, () => chloes.approve(id)), "ok");
  await shows(/Done and verified/i);
  return id;
}

/** The clock leaps over the pauses between the bot's attempts. */
async function catchUp({ testEnv: { slack }, leap }: Stage, rollback: string): Promise<void> {
  const texts = (channel: string): string => JSON.stringify(slack.messages(channel));
  const hasCaughtUp = (): boolean =>
    slack.connections() > 0 &&
    slack.messages("#platform-approvals").some(saysOf(rollback, "is done and verified")) &&
    /Returned and verified/.test(texts("#platform-approvals")) &&
    texts("#countersign-audit").includes(rollback);

  await eventually("the cards and the audit channel", hasCaughtUp, () => leap(500));
}
