// F15: kills the bot while a watch posts a problem and its end; the next one repeats nothing and loses nothing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEMO_BROKEN_IMAGES } from "../../demo/cluster/seed/demo.ts";
import { systemClock } from "../../demo/slack/clock.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { grantPrinted } from "../support/linked.ts";
import { rateLimitRefillMs, seedDeployment } from "../support/scenario-steps.ts";
import { startTestEnv } from "../support/test-env.ts";
import { withWatches } from "../support/watches.ts";
import { everyBackend } from "./history/backends.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import { givenSeed, seededRandom } from "./history/random.ts";
import { atLeast, report } from "./history/report.ts";
import { sized } from "./history/size.ts";

const seed = givenSeed();
const atCommits = (word: string) => ["before", "after"].map((when) => ({ when, word, times: 1 }));
const points = {
  start: [...atCommits("INTO watch_notices"), { method: "chat.postMessage" }],
  end: [...atCommits("Over after"), { method: "chat.update" }],
};
const watch = [
  { namespace: "shop", selector: "app.kubernetes.io/name in (app0x, app1x, app2x)", topics: ["problems"] },
];
const config = (text: string) => withWatches(text, { channels: [{ channel: "#shop", watch }] });

for (const [index, backend] of everyBackend.entries())
  test(`F15 on ${backend.name}: a problem is posted once and turns green, wherever the bot is killed`, async (t) => {
    const random = seededRandom(seed + index);
    const [starts, ends] = [points.start, points.end].map((kills) => random.shuffled(kills).slice(0, sized(3, 1)));
    const record = await backend.open(t);
    const clock = new JumpClock();
    const slackClock = { ...systemClock, now: () => clock.now() };
    const testEnv = await startTestEnv(t, { databaseUrl: record.databaseUrl, config, slack: { clock: slackClock } });
    const { slack, cluster } = testEnv;
    await grantPrinted(cluster, testEnv.configFile, []);
    const fleet = new Fleet(t, { testEnv, clock, backend });
    const textsOf = (name: string) =>
      slack
        .messages("#shop")
        .map(({ text }) => text)
        .filter((text) => text.includes(name));
    const hurry = () => fleet.leap(rateLimitRefillMs / 9);
    /** Whichever replica watches or sends is killed. */
    const killDuring = async (kill, change: () => void, isDone: () => boolean) => {
      const where = `${JSON.stringify(kill)}, seed ${seed}`;
      await fleet.start();
      if ("method" in kill) {
        const calls = () => slack.calls().filter(({ method }) => method === kill.method).length;
        const before = calls();
        slack.failNext(kill.method, { dropReplyAfterEffect: true });
        const killAll = () => Promise.all(fleet.bots.map((bot) => bot.kill()));
        void slack.waitUntil(() => calls() > before || undefined, where, 180_000).then(killAll);
      } else await Promise.all(fleet.bots.map((bot) => bot.arm(kill)));
      change();
      await eventually(`the kill ${where}`, () => fleet.alive < backend.replicas, hurry);
      fleet.leap(backend.leasesMs);
      await eventually(where, isDone, () => (fleet.alive > 0 ? hurry() : fleet.start()));
      // One that is still armed would die in the next step.
      await Promise.all(fleet.bots.filter(({ isAlive }) => isAlive).map((bot) => bot.stop()));
    };
    const names = starts.map((_, number) => `app${number}x`);
    for (const [number, name] of names.entries()) {
      const crash = () => seedDeployment(cluster, name, DEMO_BROKEN_IMAGES[0]);
      await killDuring(starts[number], crash, () => textsOf(name).length > 0);
      const fix = () => seedDeployment(cluster, name);
      await killDuring(ends[number], fix, () => textsOf(name).some((text) => text.startsWith("Over after")));
    }
    assert.deepEqual(
      names.map((name) => textsOf(name).length),
      names.map(() => 1),
      `${JSON.stringify({ starts, ends, texts: names.map(textsOf) })}, seed ${seed}`,
    );
    report(t, { part: "F15", backend: backend.name, seed, figures: [atLeast("kills", sized(6, 2), 2 * names.length)] });
  });
