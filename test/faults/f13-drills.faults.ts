// F13: kills the bot anywhere in a drill; the drill's fault is injected at most once and is always undone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import { messageText } from "../support/chat.ts";
import { seedThreeReplicas, withDrills } from "../support/drills.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { replicasOf } from "../support/runbooks.ts";
import { faultOnce, isWriteTo } from "../support/scenario-steps.ts";
import { ana, startTestEnv, writesOf } from "../support/test-env.ts";
import { everyBackend } from "./history/backends.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import { read } from "./history/indexed.ts";
import { givenSeed } from "./history/random.ts";
import { Recorder } from "./history/recorder.ts";
import { atLeast, report } from "./history/report.ts";
import { sized } from "./history/size.ts";

interface Kill {
  readonly when: "before" | "after";
  /** An audit code, or one of the two writes. */
  readonly word: string;
}

const kills = ["write.intended", "fault", "incident.declared", "undo.intended", "undo", "undo.ended"].flatMap(
  (word): Kill[] => [
    { when: "before", word },
    { when: "after", word },
  ],
);
const miniature = [/after fault/, /after undo$/, /after undo.intended/];
const lengthMs = 30 * 60_000;

const config = (text: string): string =>
  withDrills(text).replace(
    "  rules:\n",
    "  rules:\n    - { name: scale, when: { verbs: scale }, allow: true, replaces: two-people }\n",
  );

for (const [index, backend] of everyBackend.entries())
  test(`F13 on ${backend.name}: the fault of a drill that is killed anywhere is undone`, async (t) => {
    const chosen = kills.filter(({ when, word }) => sized(true, miniature[index]?.test(`${when} ${word}`)));
    const record = await backend.open(t);
    const { databaseUrl } = record;
    const clock = new JumpClock();
    const testEnv = await startTestEnv(t, {
      databaseUrl,
      config,
      slack: { clock: { ...systemClock, now: () => clock.now() } },
    });
    const recorder = new Recorder({ testEnv, part: "F13", seed: givenSeed(), backend: record });
    const fleet = new Fleet(t, { testEnv, clock, backend });
    for (const [number, kill] of chosen.entries()) await killedDrill(fleet, kill, `app${number}x`);
    await Promise.all(fleet.bots.filter(({ isAlive }) => isAlive).map((bot) => bot.stop()));
    const ended = read(await recorder.history()).records.filter(({ code }) => code === "undo.ended");
    assert.equal(ended.length, chosen.length);
    for (const number of chosen.keys()) assert.equal(replicasOf(testEnv, `app${number}x`), 3);
    const figures = [atLeast("drills killed and undone", sized(12, 1), ended.length)];
    report(t, { part: "F13", backend: backend.name, seed: givenSeed(), figures });
  });

async function killedDrill(fleet: Fleet, { when, word }: Kill, app: string): Promise<void> {
  const { testEnv, bots } = fleet;
  const { cluster, slack } = testEnv;
  const where = `killed ${when} ${word}`;
  const says = (channel: string, words: string) =>
    slack
      .messages(channel)
      .map(messageText)
      .some((text) => text.includes(app) && text.includes(words));
  const start = () => slack.as(ana).command("#general", "/ops", `drill start service-down shop/${app}`);
  const isAtEnd = word.startsWith("undo");
  await seedThreeReplicas(testEnv, app);
  await fleet.start();
  if (isAtEnd) {
    await start();
    await eventually(`the incident, ${where}`, () => says("#general", "Drill: P2"));
  }
  if (word.includes(".")) await Promise.all(bots.map((bot) => bot.arm({ when, word, times: 1 })));
  else
    faultOnce(cluster, isWriteTo(app), when === "before" ? { reset: true } : { dropReplyAfterEffect: true }, () => {
      for (const bot of bots) bot.kill();
    });
  await (isAtEnd ? fleet.leap(lengthMs) : start());
  await eventually(`the kill, ${where}`, () => fleet.alive < bots.length);
  for (const bot of bots) bot.disarm();
  // The time runs out while the bot is dead, so the recovery of the request races with the undo.
  fleet.leap(lengthMs);
  await fleet.goOnUntil(`the undo, ${where}`, () => says("#countersign-audit", "undo of the drill is over"));
  const written = writesOf(cluster)
    .filter((one) => one.done && isWriteTo(app)(one))
    .flatMap(({ body }) => /"replicas":(\d+)/.exec(body)?.[1] ?? []);
  const mayBeUnmade = word === "write.intended" || (word === "fault" && when === "before");
  assert.deepEqual(written, mayBeUnmade && written.length === 0 ? [] : ["0", "3"], where);
}
