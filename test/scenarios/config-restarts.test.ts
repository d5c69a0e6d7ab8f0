// Tests what holds back the restarts of a ConfigMap's users, and that its temporary or old values reach nobody for good.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { at, type Json, numberAt } from "../../src/core/json/json.ts";
import { approve, oneApproval, requestChange } from "../support/chat.ts";
import { waitFor } from "../support/commit-runs.ts";
import { byEnvFrom, configMap, user } from "../support/config-maps.ts";
import { ownId, timedSteps } from "../support/for-a-time.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf, faultOnce, isWriteTo, shop, writesFor } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { makeBotAdmin } from "./ways/stage.ts";

const limits = "limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n";
const testEnv = await startTestEnv({ after }, { config: (text) => oneApproval(text) + limits });
const { cluster } = testEnv;
const { objects } = cluster;
const clock = new JumpClock();
const { say, start, run, soon, heard } = timedSteps(testEnv, clock);
const startBot = () => testEnv.startBot({ clock, pace: noRateLimit });
before(async () => {
  makeBotAdmin(testEnv);
  await startBot();
});
after(() => assert.deepEqual(errorsOf(testEnv), []));

const inShop = (name: string) => ({ kind: "ConfigMap", namespace: "shop", name });
const written = (card: Parameters<typeof ownId>[0]) =>
  writesFor(cluster, ownId(card)).flatMap(({ path, done }) => (done ? [path.split("/").at(-1)] : []));

async function seed(name: string, users: readonly string[], data: Json = { MODE: "old" }): Promise<void> {
  objects.put(configMap(name, data));
  for (const one of users) objects.put(user(one, byEnvFrom(name)));
  const isUp = (one: string) => numberAt(objects.get(shop(one)), 0, "status", "availableReplicas") > 0;
  await waitFor("its users", () => users.every(isUp));
}

function holdWrite(isIt: (entry: RequestEntry) => boolean) {
  const [held, arrived] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  faultOnce(cluster, isIt, { heldUntil: held.promise }, arrived.resolve);
  return { arrived: arrived.promise, release: held.resolve };
}

test("Guarantee (execution): A ConfigMap's user is not restarted while another request is writing it", async () => {
  await seed("locked", ["locked-a"]);
  const card = await requestChange(testEnv, ana, "set config locked MODE=new");
  const scaling = holdWrite(isWriteTo("locked-a"));
  await start("scale shop/locked-a 2");
  await scaling.arrived;
  await clock.slowDuring(async () => {
    await approve(testEnv, ben, card);
    await testEnv.card(
      ({ ts, blocks }) => ts === card.ts && /Another request is changing/.test(JSON.stringify(blocks)),
    );
  });
  assert.deepEqual(written(card), ["locked"]);
  scaling.release();
  await soon(card, /Done and verified/);
  assert.deepEqual(written(card), ["locked", "locked-a"]);
});

test("a freeze of restarts holds the next one, and a later process names only those that are left", async () => {
  await seed("frozen", ["frozen-a", "frozen-b"]);
  const first = holdWrite(isWriteTo("frozen-a"));
  const card = await start("set config frozen MODE=new");
  await first.arrived;
  await clock.slowDuring(() => run("freeze production/shop --verbs restart --name calm because of the sale"));
  first.release();
  await soon(card, /The restarts wait: .*frozen/);
  await testEnv.stopBot();
  objects.put(configMap("frozen", { MODE: "theirs" }));
  await startBot();
  await soon(card, /again\. Not restarted: Deployment frozen-b\./);
  assert.deepEqual(written(card), ["frozen", "frozen-a"]);
  await run("unfreeze calm because it is over");
});

test("a user that was created again is not restarted", async () => {
  await seed("replaced", ["replaced-a"]);
  faultOnce(cluster, isWriteTo("replaced"), { slowMs: 1 }, () => {
    objects.delete(shop("replaced-a"));
    objects.put(user("replaced-a", byEnvFrom("replaced")));
  });
  const card = await start("set config replaced MODE=new");
  await soon(card, /replaced-a no longer exists/);
  assert.deepEqual(written(card), ["replaced"]);
});

test("Guarantee (policy): No flag keeps a ConfigMap's temporary value in its pods unnoticed", async () => {
  await seed("timed", ["timed-a"]);
  assert.match(await say("set config timed MODE=new for 1h --restart none"), /would keep the temporary value/);
  const card = await run("set config timed MODE=new for 1h");
  assert.match(await say("set config timed MODE=new for 1m --restart needed"), /its return restarts more/);
  await run("freeze production/shop --verbs restart --name still because of the sale");
  await say(`cancel ${ownId(card)}`);
  await heard(/the return waits.*frozen/);
  assert.equal(at(objects.get(inShop("timed")), "data", "MODE"), "new");
  faultOnce(cluster, isWriteTo("timed-a"), { status: 403 });
  await run("unfreeze still because it is over");
  await soon(card, /will restart the pods that still run.*is overdue.*Not restarted: Deployment timed-a/s);
});

test("Guarantee (secrets): The old text of a ConfigMap is restored only in that ConfigMap, and never a temporary one", async () => {
  const long = (word: string) => word.repeat(200);
  await seed("texts", [], { NOTE: long("aa") });
  const first = await run(`set config texts NOTE=${long("bb")} for 1h`);
  const second = await run("set config texts NOTE=short for 1h");
  assert.match(await say(`set config texts --undo ${ownId(second)} --dry-run`), /It has no undo/);
  const undo = (name: string) => say(`set config shop/${name} --undo ${ownId(first)} --dry-run`);
  assert.match(await undo("texts"), /Restore NOTE/);
  objects.put(configMap("texts-bcdfghkmt2", { NOTE: "mine" }));
  assert.match(await undo("texts-bcdfghkmt2"), /no such request/);
  objects.delete(inShop("texts"));
  objects.put(configMap("texts", { NOTE: "theirs" }));
  assert.match(await undo("texts"), /no such request/);
});
