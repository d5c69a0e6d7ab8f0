// Counts the work of a change with two approvals on PostgreSQL, and holds it to its bounds. SHOW_WORK=1 prints it by kind.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Worker } from "bullmq";
import { makeLoad, type Round } from "../../bench/support/change-load.ts";
import { changeWorkspace, manyExecutions, putLanes } from "../../bench/support/change-workspace.ts";
import {
  clusterKind,
  formatWork,
  jobsIn,
  runningTally,
  slackKind,
  statementKind,
  sumOf,
  tallyOf,
  totalsOf,
  type Work,
} from "../../bench/support/work.ts";
import { startCountingProxy } from "../postgres/counting-proxy.ts";
import { freshDatabase } from "../postgres/fresh.ts";
import { idleClock } from "../support/idle-clock.ts";
import { slackViolationsOf, startTestEnv } from "../support/test-env.ts";

/**
 * They have some room: which writes share a commit, and how often the queue asks for work, depends on the order of events.
 * So does one call to the cluster: the bot watches a rollout only if it is not over at the first look.
 */
type Bounds = ReturnType<typeof totalsOf>;

/** Until the last message about a change has gone out. */
const settleMs = 5_000;

test("a change among twelve at once, whose votes come at once, stays within its work", async (t) => {
  const work = await workOfAChange(t, { lanes: 12, changesPerLane: 2 });
  holdTo(work, { slack: 12, statements: 95, writes: 66, cluster: 16, dryRuns: 3, jobs: 1.5 });
});

test("a change alone, whose votes are seconds apart, stays within its work", async (t) => {
  const work = await workOfAChange(t, { lanes: 1, changesPerLane: 2, voteAfterMs: 3_000 });
  holdTo(work, { slack: 18, statements: 180, writes: 142, cluster: 16.5, dryRuns: 3, jobs: 1.5 });
});

function holdTo(work: Work, bounds: Bounds): void {
  const totals = totalsOf(work);
  const over = (Object.keys(bounds) as (keyof Bounds)[]).filter((part) => totals[part] > bounds[part] + 1e-9);
  const says = over.map((part) => `${part}: ${totals[part].toFixed(2)} for a change, and the bound is ${bounds[part]}`);
  if (process.env.SHOW_WORK !== undefined) process.stdout.write(`${formatWork(work)}\n`);
  assert.ok(over.length === 0, `${says.join("\n")}\n${formatWork(work)}`);
}

/** Of a bot that has made such changes before, without what it does in the same time when nobody asks. */
async function workOfAChange(t: TestContext, round: Round): Promise<Work> {
  const { clock, play, soFar, testEnv } = await startCountedBot(t, round.lanes);
  const during = async (work: () => Promise<unknown>) => {
    const [before, startedAt] = [await soFar(), clock.now()];
    await work();
    await clock.wait(settleMs);
    const tookMs = clock.now() - startedAt;
    return { tookMs, work: sumOf([1, await soFar()], [-1, before]) };
  };
  await during(() => play({ lanes: round.lanes, changesPerLane: 1 }));
  const busy = await during(() => play(round));
  const idle = await during(() => clock.wait(busy.tookMs - settleMs));
  assert.deepEqual([testEnv.faults, slackViolationsOf(testEnv.slack)], [[], []]);
  const share = 1 / (round.lanes * round.changesPerLane);
  return sumOf([share, busy.work], [-share, idle.work]);
}

/**
 * An idle worker of the queue asks for work every five seconds of real time, which no subtraction on the bot's clock
 * takes out. Here it asks only when a job is added or due.
 */
function stopIdlePolls(t: TestContext): void {
  const workers = Worker.prototype as unknown as { getBlockTimeout(nextDueAt: number): number };
  const { getBlockTimeout } = workers;
  t.mock.method(workers, "getBlockTimeout", function (this: unknown, nextDueAt: number) {
    return nextDueAt ? getBlockTimeout.call(this, nextDueAt) : 3_600;
  });
}

async function startCountedBot(t: TestContext, lanes: number) {
  stopIdlePolls(t);
  const ends: (() => unknown)[] = [];
  // The bot needs its clock and its database until it has stopped.
  t.after(async () => {
    for (const end of ends) await end();
  });
  const url = await freshDatabase(t);
  const proxy = await startCountingProxy(url);
  const clock = idleClock();
  const { seed, requesters, teamChannels } = changeWorkspace(lanes, lanes);
  const testEnv = await startTestEnv(
    { after: (end) => void ends.push(end) },
    {
      databaseUrl: proxy.url,
      slack: { ...seed, clock: clock.ofSlack },
      config: (text) => text.replace(/members: \[.*\]/, `members: [${requesters.join(", ")}]`) + manyExecutions,
    },
  );
  ends.push(clock.stop, proxy.stop);
  const { slack, cluster } = testEnv;
  putLanes(cluster, lanes);
  await testEnv.startBot({
    clock,
    joins: true,
    pace: { take: () => 0, giveBack: () => undefined, hold: () => undefined },
  });
  clock.run(() => (proxy.isBusy() ? null : `${proxy.writes()} ${slack.calls().length} ${cluster.requests().length}`));
  const slackCalls = runningTally(slack.calls, slackKind);
  const clusterCalls = runningTally(() => cluster.requests(), clusterKind);
  const soFar = async (): Promise<Work> => ({
    slack: slackCalls(),
    statements: tallyOf(proxy.statements.map(statementKind)),
    writes: { "to the socket": proxy.writes() },
    cluster: clusterCalls(),
    jobs: await jobsIn(url),
  });
  return { clock, testEnv, soFar, play: makeLoad(slack, teamChannels, clock.wait) };
}
