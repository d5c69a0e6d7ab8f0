// Tests a release that meets a fault of its cluster: what its card says, and what ends the wait.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Fault } from "../../demo/cluster/faults.ts";
import { hasEnded, job } from "../support/applied.ts";
import { startReleaseEnv } from "../support/applied-releases.ts";
import { approve, idOf } from "../support/chat.ts";
import { advanceUntil, webhookTimeout } from "../support/cluster-faults.ts";
import { configMap } from "../support/config-maps.ts";
import { faultOnce, isWriteTo } from "../support/scenario-steps.ts";
import { ben } from "../support/test-env.ts";

const env = await startReleaseEnv();
const { cluster, testEnv } = env;

const three = (name: string) => ["a", "b", "c"].map((letter) => configMap(`${name}-${letter}`, { value: "1" }));
const stored = (name: string) => ["a", "b", "c"].filter((letter) => env.get("ConfigMap", `${name}-${letter}`));

/** The first object is written, and each write of the second meets the fault. */
async function held(name: string, fault: Fault = webhookTimeout) {
  cluster.clearFaults();
  const card = await env.request(three(name));
  cluster.failNext({ method: "PATCH", path: new RegExp(`${name}-b$`), isDryRun: false }, { ...fault, times: Infinity });
  await approve(testEnv, ben, card);
  return { card, says: await advanceUntil(env, card, /Waiting to try again/) };
}

test("a webhook that times out at the last vote holds the request, and costs no vote", async () => {
  const card = await env.request(three("early"));
  cluster.failNext({ method: "PATCH", path: /early-b$/ }, { ...webhookTimeout, times: Infinity });
  await approve(testEnv, ben, card);
  assert.match(await advanceUntil(env, card, /on hold/), /failed calling webhook "check.example.com"/);

  cluster.clearFaults();
  assert.match(await advanceUntil(env, card, hasEnded), /is done and verified/);
});

test("a release says what it waits for, and goes on by itself, also after a restart", async () => {
  const { card, says } = await held("waits");
  assert.match(says, /failed calling webhook "check.example.com"/);
  assert.deepEqual(stored("waits"), ["a"]);

  await testEnv.stopBot();
  cluster.clearFaults();
  await env.startBot();
  assert.match(await advanceUntil(env, card, hasEnded), /is done and verified/);
  assert.deepEqual(stored("waits"), ["a", "b", "c"]);
});

test("a release that waits can be cancelled, and its undo names only what was written", async () => {
  const { card, says } = await held("stop", { status: 429, retryAfter: 20 });
  assert.match(JSON.stringify(env.now(card).blocks), /Stop trying/, says);

  assert.match(await env.type(`cancel ${idOf(card)}`), /is stopped by/);
  const end = await advanceUntil(env, card, hasEnded);
  assert.match(end, /Stopped by ana\. 1 written \(ConfigMap stop-a\), 2 not sent/i);
  assert.doesNotMatch(/Undo: .*/.exec(end)?.[0] ?? "", /stop-[bc]/);

  const undo = await env.type(`undo ${idOf(card)} --dry-run`);
  assert.match(undo, /stop-a/);
  assert.doesNotMatch(undo, /stop-[bc]/);

  cluster.clearFaults();
  env.clock.jump(30_000);
  await testEnv.idle();
  assert.deepEqual(stored("stop"), ["a"]);
});

test("while a call of a batch is looked up, the card has the counts and the fault, and a cancel may come again", async () => {
  cluster.clearFaults();
  const card = await env.request(Array.from({ length: 21 }, (_, n) => configMap(`many-${n + 10}`, { value: "1" })));
  cluster.failNext({ method: "PATCH", path: /many-12$/, isDryRun: false }, { status: 503, times: 1 });
  await approve(testEnv, ben, card);

  const lookingUp = /The bot is finding out what became of a call\..* 503/;
  const says = await advanceUntil(env, card, lookingUp, 1_000);
  assert.match(says, /15 of 21 changes were written so far\. 1 has an unknown outcome/);
  assert.match(await env.type(`request ${idOf(card)}`), lookingUp);
  assert.match(await env.type(`cancel ${idOf(card)}`), /can't be cancelled now.*Try again in a few seconds/s);
  assert.match(await advanceUntil(env, card, hasEnded), /is done and verified/);
});

const message = 'admission webhook "policy.example.com" denied the request: label team is required';
const denial: Fault = { status: 403, body: JSON.stringify({ kind: "Status", code: 403, message }) };

test("a webhook's denial of a write is refused in the audit log too, and no permission is advised", async () => {
  const card = await env.request(three("denied"));
  cluster.failNext({ method: "PATCH", path: /denied-b$/, isDryRun: false }, denial);
  await approve(testEnv, ben, card);

  assert.match(await advanceUntil(env, card, hasEnded), /team is required\. Change the request so that it meets/);
  assert.match(await env.type(`audit ${idOf(card)}`), /denied-b\s+was refused:\s+Forbidden/);
});

test("a denial before the vote names the object", async () => {
  cluster.failNext({ method: "PATCH", path: /dry-b$/ }, { ...denial, status: 400, times: Infinity });
  assert.match(await env.send(three("dry")), /Document 2 \(line \d+\), ConfigMap dry-b: Rejected by cluster/);
  cluster.clearFaults();
});

test("a Job whose creation got no answer is not created again", async () => {
  const card = await env.request([job("once")]);
  faultOnce(cluster, isWriteTo("once"), { reset: true });
  await approve(testEnv, ben, card);
  assert.match(await advanceUntil(env, card, /must look/), /may still arrive late/);
  assert.equal(env.writes(idOf(card)).length, 1);
});

test("Guarantee (execution): A fault is waited out only while the approval is valid", async () => {
  const { card } = await held("late");
  const end = await advanceUntil(env, card, hasEnded, 120_000);
  assert.match(end, /approval (has )?expired.*1 written \(ConfigMap late-a\), 2 not sent/s);
});

test("Guarantee (execution): A freeze that begins during a fault stops the rest of a release", async () => {
  const { card } = await held("cold");
  await env.run("freeze production/shop for 2h because of the sale");

  cluster.clearFaults();
  assert.match(await advanceUntil(env, card, hasEnded), /Stopped: Changes there are frozen/);
  assert.deepEqual(stored("cold"), ["a"]);
});
