// F19: kills the bot anywhere around a command in a pod; it runs at most once, and is done only if its result was saved.
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import { idOf, messageText, requestChange } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { withFreeCommands } from "../support/pod-commands.ts";
import { faultOnce } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { everyBackend } from "./history/backends.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import { givenSeed } from "./history/random.ts";
import { atLeast, report } from "./history/report.ts";
import { sized } from "./history/size.ts";

interface Kill {
  readonly when: "before" | "after" | "during";
  /** The audit code of a commit, the call at the cluster, or the command itself. */
  readonly point: string;
  readonly runs: 0 | 1;
  readonly ends: "is done" | "unknown outcome";
}

const kills: readonly Kill[] = [
  { when: "before", point: "execution.claimed", runs: 1, ends: "is done" },
  { when: "after", point: "execution.claimed", runs: 1, ends: "is done" },
  { when: "before", point: "write.intended", runs: 1, ends: "is done" },
  { when: "after", point: "write.intended", runs: 0, ends: "unknown outcome" },
  { when: "before", point: "the call", runs: 0, ends: "unknown outcome" },
  { when: "after", point: "the call", runs: 1, ends: "unknown outcome" },
  { when: "before", point: "write.done", runs: 1, ends: "unknown outcome" },
  { when: "after", point: "write.done", runs: 1, ends: "unknown outcome" },
  { when: "during", point: "the command", runs: 1, ends: "unknown outcome" },
  { when: "before", point: "output.saved", runs: 1, ends: "unknown outcome" },
  { when: "after", point: "output.saved", runs: 1, ends: "is done" },
  { when: "before", point: "execution.ended", runs: 1, ends: "is done" },
  { when: "after", point: "execution.ended", runs: 1, ends: "is done" },
];
const miniature = ["after the call", "after output.saved", "during the command"];

const rules = [
  { name: "all", when: { actions: ["read", "own"] }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: { count: 1, from: "payments-leads" } },
];

for (const [index, backend] of everyBackend.entries())
  test(`F19 on ${backend.name}: a command in a pod whose bot is killed anywhere never runs twice`, async (t) => {
    const chosen = kills.filter(({ when, point }) => sized(true, miniature[index] === `${when} ${point}`));
    const opened = await backend.open(t);
    const clock = new JumpClock();
    const slack = { clock: { ...systemClock, now: () => clock.now() } };
    const testEnv = await startTestEnv(t, { databaseUrl: opened.databaseUrl, config: withFreeCommands(rules), slack });
    const fleet = new Fleet(t, { testEnv, clock, backend });
    const ids: string[] = [];
    for (const [number, kill] of chosen.entries()) ids.push(await killedCommand(fleet, kill, `run${number}x`));
    await Promise.all(fleet.bots.filter(({ isAlive }) => isAlive).map((bot) => bot.stop()));
    // Counted only now, so that a late second run would show too.
    const log = (await opened.log(testEnv.directory)).map((line) => JSON.parse(line));
    for (const [number, { when, point, runs }] of chosen.entries()) {
      const ran = testEnv.cluster.execs.runs.filter(({ command }) => command.includes(`run${number}x`));
      const count = (code: string) => log.filter((one) => one.request === ids[number] && one.code === code).length;
      const counts = [ran.length, count("write.intended"), count("execution.ended")];
      assert.deepEqual(counts, [runs, 1, 1], `runs, intents and ends, killed ${when} ${point}`);
    }
    const figures = [atLeast("commands killed and run at most once", sized(kills.length, 1), chosen.length)];
    report(t, { part: "F19", backend: backend.name, seed: givenSeed(), figures });
  });

async function killedCommand(fleet: Fleet, kill: Kill, word: string): Promise<string> {
  const { testEnv, bots } = fleet;
  const { slack } = testEnv;
  const where = `killed ${kill.when} ${kill.point}`;
  await fleet.start();
  const card = await requestChange(testEnv, ana, `exec checkout -- migrate ${word}`);
  const current = () => slack.messages(card.channel).find(({ ts }) => ts === card.ts) ?? card;
  await arm(fleet, kill);
  for (const _ of slack.modalsOf(ben)) await slack.as(ben).closeModal();
  await testEnv.press(ben, card, "open-approve");
  await slack.waitForModal(ben);
  await slack.as(ben).submit({});
  if (kill.when === "during") {
    await eventually(`its start, ${where}`, () => current().text.includes("is running"));
    await eventually(`its stream, ${where}`, () => testEnv.cluster.execs.runs.at(-1)?.command[1] === word);
    for (const bot of bots) bot.kill();
  }
  await eventually(`the kill, ${where}`, () => fleet.alive < bots.length);
  for (const bot of bots) bot.disarm();
  await fleet.goOnUntil(`its end, ${where}`, () => /is done|failed|unknown outcome|expired/.test(current().text));
  assert.ok(current().text.includes(kill.ends), `${where}: ${messageText(current())}`);
  return idOf(card);
}

async function arm({ testEnv: { cluster }, bots }: Fleet, { when, point }: Kill): Promise<void> {
  // A command that has ended could save its result before the kill.
  const until = point === "write.done" || when === "during" ? new Promise(() => undefined) : undefined;
  cluster.execs.play = () => ({ stdout: "migrated\n", until });
  if (when === "during") return;
  if (point !== "the call")
    return void (await Promise.all(bots.map((bot) => bot.arm({ word: point, when, times: 1 }))));
  faultOnce(
    cluster,
    ({ path }) => path.endsWith("/exec"),
    when === "before" ? { reset: true } : { dropReplyAfterEffect: true },
    () => {
      for (const bot of bots) bot.kill();
    },
  );
}
