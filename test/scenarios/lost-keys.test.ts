// Tests that a bot with lost keys refuses to start, explains recovery, and lets unreadable requests be cancelled.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { keyNames, missingKeys } from "../../src/core/files/lost-keys.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { cardOf, requestIn, sendCommand } from "../support/chat.ts";
import { ana, ben, startTestEnv, type TestEnv } from "../support/test-env.ts";

const secret = `apiVersion: v1
kind: Secret
metadata: { name: mail-login, namespace: shop }
stringData: { password: hunter2-hunter2 }
`;

/** A request that holds a Secret and waits. */
async function askForSecret(town: TestEnv): Promise<string> {
  await town.slack.as(ana).command("#general", "/ops", "apply because mail moves");
  await town.slack.waitForModal(ana);
  await town.slack.as(ana).submit({ manifest: secret });
  const shown = () => JSON.stringify(town.slack.openModalOf(ana)?.view ?? {});
  const said = await town.slack.waitUntil(
    () => (/r-[0-9a-z]{7}/.test(shown()) ? shown() : undefined),
    "its id",
    20_000,
  );
  while (town.slack.modalsOf(ana).length > 0) await town.slack.as(ana).closeModal();
  return requestIn(said);
}

test("each lost key keeps the bot from starting, by name; with new ones accepted, what can't be read is shown so and can be cancelled", async (t) => {
  const town = await startTestEnv(t);
  const data = join(town.directory, "data");
  const keys = join(data, "keys");
  await town.startBot();
  const id = await askForSecret(town);
  await cardOf(town, id);
  await town.stopBot();
  assert.deepEqual(missingKeys(data, keyNames), []);
  for (const name of keyNames) {
    renameSync(join(keys, name), join(town.directory, name));
    await assert.rejects(town.startBot(), (error: Error) => error.message.includes(`write “accept new ${name}” into`));
    assert.equal(existsSync(join(keys, name)), false, "none is made");
    renameSync(join(town.directory, name), join(keys, name));
  }
  const vkey = readFileSync(join(keys, "audit.vkey"), "utf8");
  rmSync(join(keys, "audit.vkey"));
  await town.startBot();
  assert.equal(readFileSync(join(keys, "audit.vkey"), "utf8"), vkey, "the public half is written again as it was");
  await town.stopBot();

  rmSync(join(keys, "requests.key"));
  writeFileSync(join(data, "accept-keys"), "accept new requests.key\n");
  await town.startBot();
  assert.ok(readdirSync(data).includes("accept-keys.done"), "it counts once");
  for (const command of ["approvals", `request ${id}`]) {
    const says = await sendCommand(town, ana, command);
    assert.match(says, new RegExp(`The secret values of ${id} can't be decrypted`), command);
  }
  await town.slack.as(ana).openHome();
  await town.slack.waitForHome(ana, (view) => JSON.stringify(view).includes("can't be decrypted"));
  const card = await town.card((message) => message.text.includes(id));
  await town.press(ben, card, "open-approve");
  await town.slack.waitForModal(ben, (view) => JSON.stringify(view).includes("can't be decrypted"));
  assert.match(await sendCommand(town, ana, `cancel ${id}`), /is cancelled/);
  assert.deepEqual(
    town.faults.filter((fault) => fault.startsWith("error")),
    [],
  );
  await town.stopBot();
  const records = await town.records();
  assert.ok(records.some(({ code, details }) => code === "setting.changed" && details.setting === "keys"));
});

test("a clock that lies before the record stops changes also at the start that accepts a new key", async (t) => {
  const town = await startTestEnv(t);
  const data = join(town.directory, "data");
  await town.startBot();
  await town.stopBot();
  rmSync(join(data, "keys", "requests.key"));
  writeFileSync(join(data, "accept-keys"), "accept new requests.key\n");
  const clock = new JumpClock();
  clock.jump(-3_600_000);
  await town.startBot({ clock });
  assert.ok(existsSync(join(data, "accept-keys.done")));
  assert.match(
    await sendCommand(town, ana, "restart checkout because it hangs"),
    /is 3[56]\d\d s behind the newest audit log entry/,
  );
  await town.stopBot();
});
