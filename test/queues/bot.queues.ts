// Tests the whole bot with jobs on Redis: a rollback completes even while Redis is down, and `doctor` reports it.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { CheckContext } from "../../src/cli/doctor/finding.ts";
import { checkQueue } from "../../src/cli/doctor/queue.ts";
import { jobs, jobsConfig } from "../../src/config/sections/jobs.ts";
import { readSetting } from "../../src/core/config/settings.ts";
import { until as eventually } from "../cluster/until.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { ask, seedDeployment, until, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, finn, identitySecrets, startTestEnv } from "../support/test-env.ts";
import { startRedis } from "./redis-server.ts";

test("a change is countersigned and done by way of Redis, and without it", async (t) => {
  const redis = await startRedis(process.env);
  t.after(() => redis.stop());
  const testEnv = await startTestEnv(t);
  seedDeployment(testEnv.cluster, "queued");
  const { botToken, appToken, apiUrl } = testEnv.slack;
  const secrets = { botToken, appToken, signingSecret: null, apiUrl, identity: identitySecrets };
  const bot = await testEnv.startBot({
    secrets: { ...secrets, named: (name) => (name === "REDIS_URL" ? redis.url : undefined) },
  });
  const changed = async (command: string): Promise<void> => {
    const card = await ask(testEnv, command, "queued");
    await testEnv.vote(ben, card, "approve");
    await testEnv.vote(finn, card, "approve");
    await until(testEnv, card, "is done and verified");
  };
  await changed("scale shop/queued 3");
  assert.equal(bot.queue().kind, "ready");
  await redis.kill();
  await changed("scale shop/queued 4");
  // A change whose jobs find free slots never calls Redis, so only the periodic check notices that it is gone.
  await eventually(
    { what: "the queue is away", withinMs: 30_000 },
    async () => bot.queue().kind === "away" || undefined,
  );
  await changed("scale shop/queued 5");
});

test("Redis that is gone is said in status and told once, and so is its return", async (t) => {
  const redis = await startRedis(process.env);
  t.after(() => redis.stop());
  const clock = new JumpClock();
  const testEnv = await startTestEnv(t, {
    config: (text) => text.replace("  port: 0 # health", '  notifyChannel: "#general"\n  port: 0 # health'),
  });
  const { slack } = testEnv;
  const { botToken, appToken, apiUrl } = slack;
  const secrets = { botToken, appToken, signingSecret: null, apiUrl, identity: identitySecrets };
  await testEnv.startBot({
    clock,
    secrets: { ...secrets, named: (name) => (name === "REDIS_URL" ? redis.url : undefined) },
  });
  const told = (word: string) =>
    slack.messages("#general").filter(({ text }) => text.startsWith(word) && text.includes("The queue"));
  await redis.kill();
  await withFastTime(
    clock,
    slack.waitUntil(() => told("Not working: ")[0], "that it is away", 60_000),
  );
  await slack.as(ana).command("#payments", "/ops", "status");
  const said = await slack.waitUntil(() => slack.ephemerals(ana).at(-1), "an answer to status");
  assert.match(JSON.stringify(said.blocks), /The queue between replicas.{1,80} is down since.*Redis at .* is down/);
  await redis.start();
  await withFastTime(
    clock,
    slack.waitUntil(() => told("Working again: ")[0], "that it is back", 60_000),
  );
  assert.equal(told("Not working: ").length, 1);
  assert.equal(told("Working again: ").length, 1);
});

test("doctor looks at a real Redis", async (t) => {
  const redis = await startRedis(process.env, ["--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru"]);
  t.after(() => redis.stop());
  const checkContext = {
    config: { jobs: jobsConfig(readSetting(jobs, {})) },
    secrets: { named: () => redis.url },
  } as unknown as CheckContext;
  const findings = await checkQueue(checkContext);
  assert.deepEqual(
    findings.map(({ level }) => level),
    ["fail"],
  );
  assert.match(findings[0]?.saw ?? "", /evicts keys when it is full \(maxmemory-policy allkeys-lru\)/);
});
