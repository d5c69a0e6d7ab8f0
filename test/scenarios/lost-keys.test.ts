// Tests that a bot with lost keys refuses to start, explains recovery, and lets unreadable requests be cancelled.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { keyNames, missingKeys } from "../../src/core/files/lost-keys.ts";
import { cardOf, requestIn, sendCommand } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { ana, ben, startTestEnv, type TestEnv } from "../support/test-env.ts";

const secret = `apiVersion: v1
kind: Secret
metadata: { name: mail-login, namespace: shop }
stringData: { password: hunter2-hunter2 }
`;

/** A request that holds a Secret and waits. */
async function askForSecret(testEnv: TestEnv): Promise<string> {
  await testEnv.slack.as(ana).command("#general", "/ops", "apply because mail moves");
  await testEnv.slack.waitForModal(ana);
  await testEnv.slack.as(ana).submit({ manifest: secret });
  const shown = () => JSON.stringify(testEnv.slack.openModalOf(ana)?.view ?? {});
  const said = await testEnv.slack.waitUntil(
    () => (/r-[0-9a-z]{7}/.test(shown()) ? shown() : undefined),
    "its id",
    20_000,
  );
  while (testEnv.slack.modalsOf(ana).length > 0) await testEnv.slack.as(ana).closeModal();
  return requestIn(said);
}

test("each lost key keeps the bot from starting, by name; with new ones accepted, what can't be read is shown so and can be cancelled", async (t) => {
  const testEnv = await startTestEnv(t);
  const data = join(testEnv.directory, "data");
  const keys = join(data, "keys");
  await testEnv.startBot();
  const id = await askForSecret(testEnv);
  await cardOf(testEnv, id);
  await testEnv.stopBot();
  assert.deepEqual(missingKeys(data, keyNames), []);
  for (const name of keyNames) {
    renameSync(join(keys, name), join(testEnv.directory, name));
    await assert.rejects(testEnv.startBot(), (error: Error) =>
      error.message.includes(`countersign accept keys ${name}`),
    );
    assert.equal(existsSync(join(keys, name)), false, "none is made");
    renameSync(join(testEnv.directory, name), join(keys, name));
  }
  const vkey = readFileSync(join(keys, "audit.vkey"), "utf8");
  rmSync(join(keys, "audit.vkey"));
  await testEnv.startBot();
  assert.equal(readFileSync(join(keys, "audit.vkey"), "utf8"), vkey, "the public half is written again as it was");
  await testEnv.stopBot();

  rmSync(join(keys, "requests.key"));
  writeFileSync(join(data, "accept-keys"), "accept new requests.key\n");
  await testEnv.startBot();
  assert.ok(readdirSync(data).includes("accept-keys.done"), "it counts once");
  for (const command of ["approvals", `request ${id}`]) {
    const says = await sendCommand(testEnv, ana, command);
    assert.match(says, new RegExp(`The plan of ${id} can't be decrypted`), command);
  }
  await testEnv.slack.as(ana).openHome();
  await testEnv.slack.waitForHome(ana, (view) => JSON.stringify(view).includes("can't be decrypted"));
  const card = await testEnv.card((message) => message.text.includes(id));
  await testEnv.press(ben, card, "open-approve");
  await testEnv.slack.waitForModal(ben, (view) => JSON.stringify(view).includes("can't be decrypted"));
  assert.match(await sendCommand(testEnv, ana, `cancel ${id}`), /is cancelled/);
  assert.deepEqual(
    testEnv.faults.filter((fault) => fault.startsWith("error")),
    [],
  );
  await testEnv.stopBot();
  const records = await testEnv.records();
  assert.ok(records.some(({ code, details }) => code === "setting.changed" && details.setting === "keys"));
});

test("a clock that lies before the record stops changes also at the start that accepts a new key", async (t) => {
  const testEnv = await startTestEnv(t);
  const data = join(testEnv.directory, "data");
  await testEnv.startBot();
  await testEnv.stopBot();
  rmSync(join(data, "keys", "requests.key"));
  writeFileSync(join(data, "accept-keys"), "accept new requests.key\n");
  const clock = new JumpClock();
  clock.jump(-3_600_000);
  await testEnv.startBot({ clock });
  assert.ok(existsSync(join(data, "accept-keys.done")));
  assert.match(
    await sendCommand(testEnv, ana, "restart checkout because it hangs"),
    /is 3[56]\d\d s behind the newest audit log entry/,
  );
  await testEnv.stopBot();
});
