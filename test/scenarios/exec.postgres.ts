// Tests that two replicas on PostgreSQL never run a command in a pod twice: not in a race, and not after a takeover.
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import { eventually } from "../faults/history/fleet.ts";
import { freshDatabase, sql } from "../postgres/fresh.ts";
import { replicaFile, startReplica } from "../postgres/replicas.ts";
import { approve, idOf, requestChange, waitForCardText } from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { withFreeCommands } from "../support/pod-commands.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const config = withFreeCommands([
  { name: "all", when: { actions: ["read", "own"] }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: { count: 1, from: "payments-leads" } },
]);

const requestsWith = async (url: string, code: string) =>
  (await sql(url, `SELECT request FROM audit WHERE code = '${code}'`)).map(({ request }) => request).toSorted();

test("two replicas that both try to start a command run it once", async (t) => {
  const url = await freshDatabase(t);
  const testEnv = await startTestEnv(t, { config });
  const { cluster, slack } = testEnv;
  const replicas = [await startReplica(testEnv, url, "data"), await startReplica(testEnv, url, "data2")];
  t.after(() => Promise.all(replicas.map(({ bot }) => bot.stop())));
  await slack.waitForConnections(2);
  const card = await requestChange(testEnv, ana, "exec checkout -- echo raced");

  // Each attempt reads the workload before it claims the request. Both are held there, and released together.
  const { promise: heldUntil, resolve: release } = Promise.withResolvers<void>();
  const path = "/apis/apps/v1/namespaces/shop/deployments/checkout";
  cluster.forgetRequests();
  cluster.failNext({ path }, { heldUntil, times: 2 });
  const attempts = () => cluster.requests().filter((one) => one.path === path).length;
  await approve(testEnv, ben, card);
  await eventually("the first attempt", () => attempts() > 0);
  const [holder] = await sql(url, "SELECT claimed_by FROM jobs WHERE kind = 'execute'");
  const expireClaim = () => sql(url, `UPDATE jobs SET claimed_until = 0 WHERE claimed_by = '${holder?.claimed_by}'`);
  await eventually("the second attempt", () => attempts() > 1, expireClaim);
  const [other] = await sql(url, "SELECT claimed_by FROM jobs WHERE kind = 'execute'");
  assert.notEqual(other?.claimed_by ?? holder?.claimed_by, holder?.claimed_by, "the other replica has taken the job");
  release();

  assert.match(await waitForCardText(testEnv, card, /is done|failed|unknown/), /Exit code 0/);
  await Promise.all(replicas.map(({ bot }) => bot.stop()));
  assert.equal(cluster.execs.runs.length, 1);
  for (const code of ["execution.claimed", "write.intended", "output.saved", "execution.ended"])
    assert.deepEqual(await requestsWith(url, code), [idOf(card)], code);
});

test("a command whose replica stands still is taken over as unknown, and neither replica sends it again", async (t) => {
  const databaseUrl = await freshDatabase(t);
  const clock = new JumpClock();
  const slack = { clock: { ...systemClock, now: () => clock.now() } };
  const testEnv = await startTestEnv(t, { databaseUrl, config, slack });
  const { execs } = testEnv.cluster;
  const startBot = async (configFile: string, connected: number) => {
    const env = { BOT_PACE: "none", BOT_LEAPS: "between-calls" };
    const bot = new CrashingBot({ ...testEnv, configFile }, () => clock.now(), {}, env);
    t.after(() => bot.end());
    await bot.start(connected);
    return bot;
  };
  const { promise: until, resolve: finish } = Promise.withResolvers<void>();
  execs.play = () => ({ stdout: "so far\n", until });
  const first = await startBot(testEnv.configFile, 1);
  const card = await requestChange(testEnv, ana, "exec checkout -- migrate");
  await approve(testEnv, ben, card);
  await eventually("its stream", () => execs.openStreams === 1);
  const second = await startBot(replicaFile(testEnv, "data2"), 2);

  first.signal("SIGSTOP");
  await first.standing();
  const pastLeasesMs = 91_000;
  clock.jump(pastLeasesMs);
  for (const bot of [first, second]) bot.leap(pastLeasesMs);
  assert.match(await waitForCardText(testEnv, card, /is done|failed|unknown/), /unknown outcome.*may still/s);

  finish();
  first.signal("SIGCONT");
  await eventually("the end of its stream", () => execs.openStreams === 0);
  await Promise.all([first.stop(), second.stop()]);
  assert.equal(execs.runs.length, 1);
  for (const code of ["write.intended", "output.saved", "execution.ended"])
    assert.deepEqual(await requestsWith(databaseUrl, code), [idOf(card)], code);
});
