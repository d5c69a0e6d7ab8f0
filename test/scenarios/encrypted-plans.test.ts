// Tests with a whole bot that no hidden value lies in the store, and that undos, returns and rollbacks work all the same.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { at, mapAt, numberAt } from "../../src/core/json/json.ts";
import { dayMs, hourMs } from "../../src/core/time/duration.ts";
import { rowsIn } from "../cli/backup/installation.ts";
import { loseKey, replaceKey } from "../store/key-changes.ts";
import { requestAndComplete, requestChange } from "../support/chat.ts";
import { findInFiles } from "../support/find-in-files.ts";
import { ownId, timedSteps } from "../support/for-a-time.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { pause } from "../support/pause.ts";
import { grantAccountRights, noRateLimit, startApprovedRun, withRunbooks } from "../support/runbooks.ts";
import { errorsOf, shop } from "../support/scenario-steps.ts";
import { ana, startTestEnv } from "../support/test-env.ts";
import { crashOnePod, imageOf, imageTrouble, setImage } from "../support/undo-if-worse.ts";

const values = {
  DB_PASSWORD: "heron-saddle-5521",
  DATABASE_URL: "postgres://app:Wd7mXq2Lr9Tz4Kp@db.shop:5432/app",
  PARTNER: "Jv5Rn8Qx2Mc7Tz4Lk9Wb3Yd6",
};
const secrets = [values.DB_PASSWORD, "Wd7mXq2Lr9Tz4Kp", values.PARTNER];
const env = Object.entries(values).map(([name, value]) => ({ name, value }));

const login = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "login" } };
const steps = [
  { name: "pause", wait: "10m" },
  { name: "store", create: { ...login, data: { PARTNER: "Tq8Zx3Vm6Kr9Lb2Wn5Hd7Pc4" } } },
];
const testEnv = await startTestEnv({ after }, { imageTrouble, config: withRunbooks({ login: { steps } }) });
const { objects } = testEnv.cluster;
const data = join(testEnv.directory, "data");
const clock = new JumpClock();
const { say, start, run, soon, pass, heard } = timedSteps(testEnv, clock);

async function seed(name: string): Promise<void> {
  const plain = deployment({ namespace: "shop", name, image: imageOf("v1"), replicas: 1 });
  const template = { ...mapAt(plain, "spec", "template"), spec: { containers: [{ name, image: imageOf("v1"), env }] } };
  objects.put({ ...plain, spec: { ...mapAt(plain, "spec"), template } });
  while (numberAt(objects.get(shop(name)), 0, "status", "availableReplicas") < 1) await pause();
}

async function restart(whileStopped: () => void = () => undefined): Promise<void> {
  await testEnv.idle();
  await testEnv.stopBot();
  whileStopped();
  await testEnv.startBot({ clock, pace: noRateLimit });
}

const configMap = (name: string) => ({ kind: "ConfigMap", namespace: "shop", name });
const partnerIn = (name: string) => at(objects.get(configMap(name)), "data", "PARTNER");
const encryptedIds = () => rowsIn(join(data, "store.db"), "SELECT id FROM requests WHERE secret IS NOT NULL");

before(async () => {
  grantAccountRights(testEnv);
  await Promise.all(["ledger", "broken", "gone", "armed"].map(seed));
  for (const name of ["kept", "rotated", "lost"])
    objects.put({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "shop" }, data: values });
  await testEnv.startBot({ clock, pace: noRateLimit });
});
after(() => assert.deepEqual(errorsOf(testEnv), []));

test("Guarantee (secrets): Changes of a workload with passwords leave none in the store's files", async () => {
  await say(`cancel ${ownId(await requestChange(testEnv, ana, "restart shop/ledger"))}`);
  for (const command of [setImage("ledger", "v2"), "set env shop/ledger PARTNER=none", "rollback shop/ledger"])
    await soon(await start(command), /Done and verified/);
  await soon(await start("delete deployment gone -n shop"), /Done and verified/);
  await restart(() => assert.deepEqual(findInFiles(data, secrets), []));
});

test("days later only the plan of an undo is left, and the revision that failed is still known", async () => {
  objects.edit(shop("broken"), { spec: { progressDeadlineSeconds: 1 } });
  await requestAndComplete(testEnv, ana, setImage("broken", "missing"), /failed \(r-/);
  const kept = await run("set config shop/kept PARTNER=none");

  await pass(hourMs);
  await restart(() => clock.jump(2 * dayMs));
  await restart();
  await restart(() => assert.deepEqual(encryptedIds(), [{ id: ownId(kept) }]));

  assert.match(await say(`${setImage("broken", "v2")} --undo-if-worse`), /Revision 2 failed when it was rolled out/);
  await run(`set config shop/kept --undo ${ownId(kept)}`);
  assert.equal(partnerIn("kept"), values.PARTNER);
});

test("after the key was replaced, a return has its hidden value", async () => {
  const card = await run("set config shop/rotated PARTNER=none for 1h");
  let oldKey = "";
  await restart(() => {
    oldKey = replaceKey(data);
  });
  await restart(() => rmSync(oldKey));

  await pass(hourMs);
  await soon(card, /Returned and verified/);
  assert.equal(partnerIn("rotated"), values.PARTNER);
});

test("Guarantee (execution): After the key was lost, a return that needs it calls people, and no tag is written", async () => {
  const undone = await run("set config shop/kept PARTNER=other");
  const hidden = await run("set config shop/lost PARTNER=none for 1h");
  const plain = await run("scale shop/ledger 2 for 1h");
  await restart(() => {
    assert.deepEqual(findInFiles(data, secrets), []);
    loseKey(data);
  });

  assert.match(await say(`request ${ownId(hidden)}`), /PARTNER.*\(done\)/);
  assert.match(await say(`set config shop/kept --undo ${ownId(undone)}`), /no longer has the old text of PARTNER/);
  await pass(hourMs);
  await heard(/NOT returned yet\. The original values can't be decrypted.*restore .*PARTNER, whose value is hidden/);
  await soon(plain, /Returned and verified/);
  assert.deepEqual([partnerIn("lost"), partnerIn("kept")], ["none", "other"]);
});

test("after the key was lost, a run and a schedule write no tag in place of a hidden value", async () => {
  await run('schedule "run login" daily at 01:30');
  await startApprovedRun(testEnv, "run login");
  await restart(() => loseKey(data));

  await pass(hourMs);
  await heard(/can't be decrypted, since the encryption key was lost\. Request it again/);
  await pass(dayMs);
  await heard(/[Ss]chedule.*can't be decrypted, since the encryption key was lost/s);
  assert.equal(objects.get(configMap("login")), undefined);
});

test("after the key was lost, an armed undo that spells a hidden value is not run", async () => {
  objects.edit(shop("armed"), { spec: { revisionHistoryLimit: 0 } });
  const card = await start("set env shop/armed PARTNER=none --undo-if-worse");
  await soon(card, /Done and verified/);
  await restart(() => loseKey(data));

  crashOnePod(testEnv, "armed");
  await soon(card, /old values can't be decrypted/);
  assert.match(JSON.stringify(objects.get(shop("armed"))?.spec), /"PARTNER","value":"none"/);
});
