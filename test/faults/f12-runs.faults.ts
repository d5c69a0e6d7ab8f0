// F12: kills the bot anywhere in a runbook run; steps take effect once and in order, and a schedule fires once.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { systemClock } from "../../demo/slack/clock.ts";
import { objsOf, textOf } from "../../demo/slack/read.ts";
import type { Message } from "../../demo/slack/records.ts";
import { idOf, messageText } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { grantAccountRights, messageOfRun, withRunbooks } from "../support/runbooks.ts";
import {
  faultOnce,
  onRequest,
  rateLimitRefillMs,
  seedDeployment,
  waitForFirstRevision,
} from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";
import { everyBackend } from "./history/backends.ts";
import { check } from "./history/check.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import type { History } from "./history/history.ts";
import { waitUntilAllSent } from "./history/idle.ts";
import { read } from "./history/indexed.ts";
import { givenSeed, seededRandom } from "./history/random.ts";
import { Recorder } from "./history/recorder.ts";
import { atLeast, count, report } from "./history/report.ts";
import { expected, type RunKill, randomKill, runbooks, runKills } from "./history/run-kills.ts";
import { sized } from "./history/size.ts";

const seed = givenSeed();
/** For each backend; together they have each part of a run. */
const miniature = [
  /before run.started$|after request.created of “work”|jobs takes|before run.step of “undo|after .* schedule/,
  /after run.started$|after write.intended of “finally|scale 1 takes|before run.ended/,
  /after write.intended of “second”|after run.step of “work”|before .* schedule/,
];

for (const [index, backend] of everyBackend.entries())
  test(`F12 on ${backend.name}: a run that is killed anywhere does each step once, in its order`, async (t) => {
    const chance = seededRandom(seed + index);
    const named = runKills.filter(({ name }) => sized(true, miniature[index]?.test(name)));
    const kills = [...named, ...Array.from({ length: sized(6, 1) }, () => randomKill(chance))];
    const record = await backend.open(t);
    const clock = new JumpClock();
    const slack = { clock: { ...systemClock, now: () => clock.now() } };
    const testEnv = await startTestEnv(t, { databaseUrl: record.databaseUrl, config: withRunbooks(runbooks), slack });
    grantAccountRights(testEnv);
    const fleet = new Fleet(t, { testEnv, clock, backend });
    const recorder = new Recorder({ testEnv, part: "F12", seed, backend: record });
    const runs = new Map<string, RunKill>();
    for (const [number, kill] of kills.entries()) {
      const run = await killedRun(fleet, kill, `app${number}x`).catch((cause: unknown) => {
        const last = testEnv.slack.messages("#general").slice(-2).map(messageText).join("\n");
        throw new Error(`killed ${kill.name}, seed ${seed}; the last messages:\n${last}`, { cause });
      });
      runs.set(run, kill);
      recorder.collect();
    }
    await fleet.start();
    const hand = setInterval(() => fleet.leap(rateLimitRefillMs), 250);
    await waitUntilAllSent(testEnv).finally(() => clearInterval(hand));
    recorder.readCards();
    await Promise.all(fleet.bots.map((bot) => bot.stop()));
    const history = await recorder.history();
    for (const [run, kill] of runs) mustBeToldOnce(testEnv, history, { run, kill });
    // The others go by times, or by the votes on each request, of which a step has none.
    const found = (await check(history)).filter(({ invariant }) => ["I2", "I4", "I6"].includes(invariant));
    assert.deepEqual(found, [], `seed ${seed}`);
    const effects = kills.flatMap(({ runbook }) => expected[runbook].writes).length;
    const took = history.cluster.filter(isEffect).length;
    assert.equal(took, effects, `nothing is written after a run's end, seed ${seed}`);
    const figures = [atLeast("runs killed", sized(32, 4), runs.size), count("effects, in their order", effects, took)];
    report(t, { part: "F12", backend: backend.name, seed, figures });
  });

/** From the command to the end of the run; its id. */
async function killedRun(fleet: Fleet, kill: RunKill, app: string): Promise<string> {
  const { testEnv, bots, clock } = fleet;
  for (const name of ["a", "b"]) seedDeployment(testEnv.cluster, `${app}-${name}`);
  await waitForFirstRevision(testEnv.cluster, `${app}-b`);
  await fleet.start();
  const command = `run ${kill.runbook} app=${app}`;
  const due = clock.now() + 30 * 60_000;
  const when = `daily at ${new Date(due).toISOString().slice(11, 16)} UTC --missed catch-up`;
  const card = await asked(testEnv, kill.isScheduled ? `schedule "${command}" ${when}` : command, app);
  await arm(fleet, kill);
  const isKilled = () => fleet.alive < bots.length;
  // On a busy machine a form can come too late, and the kill can take a vote's answer.
  const vote = () => testEnv.vote(ben, card(), "approve").catch(() => undefined);
  await eventually("the vote", () => isKilled() || !card().text.includes("waits to be approved"), vote);
  if (kill.isScheduled) {
    await eventually("the schedule", () => card().text.includes("is done and verified"));
    fleet.leap(due - clock.now());
  }
  await eventually("the kill", isKilled);
  for (const bot of bots) bot.disarm();
  const run = `${idOf(card())}${kill.isScheduled ? "-1" : ""}`;
  const hasEnded = (message?: Message) => / (is done|failed)/.test(message?.text ?? "");
  await fleet.goOnUntil("the end", () => hasEnded(messageOfRun(testEnv, run)) && hasEnded(card()));
  assert.deepEqual(writesOf(testEnv.cluster).filter(isEffect).map(writeName), expected[kill.runbook].writes);
  assert.match(card().text, kill.runbook === "fails" ? / failed/ : /is done and verified/);
  return run;
}

/** Typed again where no card comes; the card as it stands. */
async function asked({ slack }: TestEnv, text: string, app: string): Promise<() => Message> {
  const card = () =>
    slack.messages("#platform-approvals").find((one) => one.threadTs === undefined && messageText(one).includes(app));
  const waits = () => card()?.text.includes("waits to be approved") === true;
  await eventually("the card", waits, async () => {
    await slack.as(ana).command("#general", "/ops", text);
    await slack.waitUntil(() => waits() || undefined, text, 30_000).catch(() => undefined);
  });
  return () => card() ?? assert.fail(`the card of ${text} is gone`);
}

async function arm({ testEnv: { cluster }, bots }: Fleet, { at }: RunKill): Promise<void> {
  if (at.kind === "commit") return void (await Promise.all(bots.map((bot) => bot.arm(at.point))));
  const isIt = (entry: RequestEntry): boolean => writesOf(cluster)[at.write] === entry;
  if (at.kind === "random") {
    let isArmed = true;
    return onRequest(cluster, (entry) => {
      if (!isArmed || !isIt(entry)) return;
      isArmed = false;
      setTimeout(() => bots[at.afterMs % bots.length]?.kill(), at.afterMs);
    });
  }
  // The cluster can't tell which replica calls.
  faultOnce(cluster, isIt, at.kind === "is lost" ? { reset: true } : { dropReplyAfterEffect: true }, () => {
    for (const bot of bots) bot.kill();
  });
}

/** A fence changes nothing but the object's version. */
function isEffect({ done, userAgent }: Pick<RequestEntry, "done" | "userAgent">): boolean {
  return done && !userAgent.includes("request/fence-");
}

function writeName({ path, body }: RequestEntry): string {
  const replicas = /replicas"(?:,"value")?:(\d+)/.exec(body)?.[1] ?? "";
  return `${path.replace(/^.*\/shop\/(deployments\/app\d+x-)?/, "")} ${replicas}`.trim();
}

function mustBeToldOnce(testEnv: TestEnv, history: History, { run, kill }: { run: string; kill: RunKill }): void {
  const { steps, says } = expected[kill.runbook];
  const where = `killed ${kill.name}, seed ${seed}`;
  const recorded = read(history)
    .records.filter(({ code, request }) => /^(run|schedule)\./.test(code) && run.startsWith(String(request)))
    .map(({ code, outcome, details }) =>
      code === "run.step" ? `${outcome === "ok" ? "✓" : "✗"} ${details.step}` : code,
    );
  assert.deepEqual(recorded, ["run.started", ...steps, "run.ended"], `${where}: ${recorded}`);
  const messages = testEnv.slack.messages("#general").filter(({ text }) => text.endsWith(`(run ${run})`));
  const words = messages.map(messageText).join("\n");
  assert.match(words, says, `${where}: ${words}`);
  assert.deepEqual([messages.length, messages.flatMap(endedSteps)], [1, steps], `${where}: ${words}`);
}

const marks: Readonly<Record<string, string>> = { complete: "✓", error: "✗" };

/** Steps that were skipped have no mark, and are left out. */
function endedSteps({ blocks }: Message): readonly string[] {
  const tasks = blocks.flatMap((block) => objsOf(block.tasks));
  return tasks.flatMap(({ status, title }) => (status === "pending" ? [] : [`${marks[textOf(status)]} ${title}`]));
}
