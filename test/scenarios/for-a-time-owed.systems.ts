// Tests that a return is owed until the pods run without the value, that its card stays true, and what `rollback` makes of it.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { parse, stringify } from "yaml";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { at, type Json, numberAt } from "../../src/core/json/json.ts";
import { type FieldPath, podSpecPath } from "../../src/core/records/edit.ts";
import { dayMs, minuteMs } from "../../src/core/time/duration.ts";
import { applyEdits, valueAt } from "../../src/kubernetes/edits.ts";
import { messageText, oneApproval } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { ownId, timedSteps } from "../support/for-a-time.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf, isWriteTo, shop } from "../support/scenario-steps.ts";
import { ana, ben, dev, startTestEnv } from "../support/test-env.ts";
import { imageOf } from "../support/undo-if-worse.ts";
import { makeBotAdmin } from "./ways/stage.ts";

const clock = new JumpClock();
const inDays = (days: number): string => `${new Date(clock.now() + days * dayMs).toISOString().slice(0, 19)}+00:00`;

function config(text: string): string {
  const { policy, ...rest } = parse(oneApproval(text));
  const between = { from: inDays(5), until: inDays(15) };
  const freezes = [{ name: "year-end", when: { verbs: "scale" }, between, reason: "No releases." }];
  return stringify({
    ...rest,
    policy: { ...policy, freezes },
    limits: { commandsPerMinute: 1000, votesPerMinute: 1000 },
  });
}

const testEnv = await startTestEnv({ after }, { config });
const { objects } = testEnv.cluster;
const { say, run, soon, pass, told } = timedSteps(testEnv, clock);
before(async () => {
  makeBotAdmin(testEnv);
  await testEnv.startBot({ clock, pace: noRateLimit });
});
after(() => assert.deepEqual(errorsOf(testEnv), []));

type Card = Parameters<typeof ownId>[0];
type Key = Parameters<typeof objects.get>[0];

const container = (name: string): FieldPath => [...podSpecPath, "containers", { name }];
const variable = (name: string, key: string): FieldPath => [...container(name), "env", { name: key }, "value"];
const configMap = (name: string): Key => ({ ...shop(name), kind: "ConfigMap" });
const setOutside = (key: Key, path: FieldPath, after: Json) =>
  objects.put(applyEdits(objects.get(key) ?? {}, [{ path, after }]));
const writes = (name: string): number => testEnv.cluster.requests().filter(isWriteTo(name)).length;
const endNow = (card: Card) => say(`cancel ${ownId(card)}`);
const called = (card: Card, text: string, times = 1) =>
  waitFor(text, () => told(card, new RegExp(`${ana}.*${ben}.*${text}`, "s")).length >= times);

async function seed(name: string, uses?: string): Promise<void> {
  const workload = deployment({ namespace: "shop", name, image: imageOf("v1"), replicas: 1, env: { A: "0", B: "0" } });
  if (uses !== undefined && !objects.get(configMap(uses)))
    objects.put({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: uses, namespace: "shop" },
      data: { MODE: "on" },
    });
  const envFrom = uses === undefined ? undefined : [{ configMapRef: { name: uses } }];
  objects.put(applyEdits(workload, [{ path: [...container(name), "envFrom"], after: envFrom }]));
  await waitFor("its pod", () => numberAt(objects.get(shop(name)), 0, "status", "availableReplicas") === 1);
}

test("Guarantee (approvals): A known freeze that would hold a return is shown before the approval", async () => {
  assert.match(await say("scale shop/search 3 for 6d --dry-run"), /The freeze year-end holds the return.* until 20/);
  assert.match(await say("scale shop/search 3 for 7190m --dry-run"), /If the time ends after .* the freeze year-end/);
  for (const free of ["scale shop/search 3 for 1h", "set env shop/search A=1 for 6d"])
    assert.doesNotMatch(await say(`${free} --dry-run`), /holds the return/);
});

test("Guarantee (execution): If somebody puts a ConfigMap's value back, its return still sends the approved restarts, and no others", async () => {
  await seed("reader", "flags");
  const card = await run("set config shop/flags MODE=maintenance for 1h");
  await seed("newcomer", "flags");
  setOutside(configMap("flags"), ["data", "MODE"], "on");
  await pass(minuteMs);
  await soon(card, /is back already\. The return will restart/);
  await endNow(card);
  await soon(card, /newcomer may still run the temporary value/);
  await called(card, "restart was not approved");
  assert.deepEqual([writes("reader"), writes("newcomer")], [2, 0]);
  await run("restart shop/newcomer");
  await pass(minuteMs);
  await soon(card, /Returned and verified/);
  assert.equal(writes("reader"), 2);
});

test("a user that was paused during the return is restarted after it is resumed, and the others only once", async () => {
  for (const name of ["awake", "asleep"]) await seed(name, "modes");
  const card = await run("set config shop/modes MODE=maintenance for 1h");
  setOutside(shop("asleep"), ["spec", "paused"], true);
  await endNow(card);
  await soon(card, /asleep may still run the temporary value\. The rollout is paused/);
  setOutside(shop("asleep"), ["spec", "paused"], false);
  await endNow(card);
  await soon(card, /Returned and verified/);
  assert.deepEqual([writes("awake"), writes("asleep")], [2, 2]);
});

test("Guarantee (execution): A return is not verified while pods run the temporary value, and people are called until none does", async () => {
  await seed("paused");
  const card = await run("set env shop/paused A=1 for 1h");
  setOutside(shop("paused"), ["spec", "paused"], true);
  await endNow(card);
  assert.doesNotMatch(await soon(card, /not confirmed.*rollout is paused/), /Returned and verified|Then the bot/);
  await pass(16 * minuteMs);
  await called(card, "rollout is paused", 2);
  setOutside(shop("paused"), ["spec", "paused"], false);
  await pass(minuteMs);
  await soon(card, /Returned and verified/);
  assert.equal(writes("paused"), 2);
});

test("an object that is created again with the temporary value calls people until an approved change sets it", async () => {
  await seed("reborn");
  const card = await run("scale shop/reborn 0 for 10m");
  objects.delete(shop("reborn"));
  objects.put(deployment({ namespace: "shop", name: "reborn", image: imageOf("v1"), replicas: 0 }));
  await pass(minuteMs);
  assert.doesNotMatch(await soon(card, /created again/), /Then the bot/);
  await pass(10 * minuteMs);
  await called(card, "created again.*scale \\S+reborn 1", 2);
  await run("scale shop/reborn 1");
  await soon(card, /has set replicas for good/);
});

test("Guarantee (execution): A field that will not return leaves the card, and only an approved change ends it without a call", async () => {
  await seed("parts");
  const card = await run("set env shop/parts A=1 B=1 for 1h");
  setOutside(shop("parts"), variable("parts", "A"), "9");
  await pass(minuteMs);
  await soon(card, /Somebody has changed A of parts.*returns only B of parts/s);
  await called(card, "Somebody has changed A");
  await run("delete shop/deployment/parts", dev);
  await pass(minuteMs);
  await soon(card, /r-\w+ has changed B of parts/);
  assert.deepEqual(told(card, /has changed B/), []);
});

test("a return that another timed bound rules out is on that one's card, and waits for it quietly", async () => {
  const first = await run("autoscale shop/payments --max 12 for 1h");
  assert.match(await say("autoscale shop/payments --min 10 --dry-run"), /maxReplicas for a time.*so it can't run/);
  const second = await run("autoscale shop/payments --min 10 for 2h");
  assert.match(messageText(second), /maxReplicas for a time.*waits until the other bound has returned/);
  await endNow(first);
  await soon(first, /waits until the other bound/);
  await pass(20 * minuteMs);
  await endNow(second);
  await soon(second, /Returned and verified/);
  await pass(minuteMs);
  await soon(first, /Returned and verified/);
  assert.deepEqual(told(first, /NOT/), []);
  assert.equal(at(objects.get({ ...shop("payments"), kind: "HorizontalPodAutoscaler" }), "spec", "maxReplicas"), 9);
});

test("Guarantee (execution): A rollback goes to the release before a return, and restores no expired value", async () => {
  await seed("released");
  const card = await run("set env shop/released A=debug for 1h");
  for (const tag of ["v2", "v3"]) await run(`set image shop/released released=${imageOf(tag)}`);
  await endNow(card);
  await soon(card, /Returned and verified/);
  assert.match(
    messageText(await run("rollback shop/released")),
    /from revision 5 to 3.*skips revision 4.*original value in its place/s,
  );
  const paths = [[...container("released"), "image"], variable("released", "A")];
  assert.deepEqual(
    paths.map((path) => valueAt(objects.get(shop("released")), path)),
    [imageOf("v2"), "0"],
  );
});
