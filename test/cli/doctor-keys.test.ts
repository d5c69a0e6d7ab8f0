// Tests how `doctor` reports store keys that are lost, wrong or readable by others, and the fix it suggests.
import assert from "node:assert/strict";
import { chmodSync, copyFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { openSigner } from "../../src/audit/signer.ts";
import type { CheckContext, Finding } from "../../src/cli/doctor/finding.ts";
import { checkKeys } from "../../src/cli/doctor/keys.ts";
import { loadOrCreateKey } from "../../src/store/keys.ts";
import { random, sampleEvent, sampleRequest, temporaryDirectory, temporaryStore } from "../store/samples.ts";

function look(dataDirectory: string, bot: CheckContext["bot"] = null): Promise<readonly Finding[]> {
  return checkKeys({ config: { dataDirectory }, database: null, bot } as unknown as CheckContext);
}

/** A stopped bot's directory, with a request, and all its keys. */
async function stopped(t: TestContext) {
  const directory = temporaryDirectory(t);
  const store = await temporaryStore(t, { directory });
  const folder = join(directory, "keys");
  const signer = openSigner({ folder, random });
  loadOrCreateKey(directory, "secret-tags.key", random);
  await store.transact(async (tx) => {
    await tx.requests.insert(sampleRequest());
    await tx.audit.append(sampleEvent());
    await tx.settings.set("signing-key-id", `${signer.name}+${signer.id}`);
  });
  await store.close();
  return { directory, key: (name: string) => join(folder, name) };
}

test("where no store was begun there is nothing to look at; all keys of one are named when they are right", async (t) => {
  assert.deepEqual(await look(temporaryDirectory(t)), []);
  const { directory, key } = await stopped(t);
  const [one, ...more] = await look(directory);
  assert.deepEqual([one?.level, more], ["ok", []]);
  for (const name of readdirSync(key(""))) assert.ok(one?.saw.includes(name), name);
});

for (const name of ["requests.key", "secret-tags.key", "audit.pem"])
  test(`${name}: lost, spoilt, or open to others`, async (t) => {
    const { directory, key } = await stopped(t);
    chmodSync(key(name), 0o604);
    const [open] = await look(directory);
    assert.deepEqual([open?.level, open?.fix], ["fail", `chmod 600 ${key(name)}`]);
    chmodSync(key(name), 0o600);
    writeFileSync(key(name), "AAAA\n");
    const [spoilt] = await look(directory);
    assert.equal(spoilt?.level, "fail");
    assert.ok(spoilt?.saw.includes(key(name)), spoilt?.saw);
    rmSync(key(name));
    const [lost] = await look(directory);
    assert.equal(lost?.saw, `${key(name)} is missing, and the store was written with it.`);
    assert.match(
      lost?.fix ?? "",
      new RegExp(`^Put ${name} back from the saved keys\\. .*countersign accept keys ${name}`),
    );
    const running = await look(directory, {} as CheckContext["bot"]);
    assert.match(running[0]?.fix ?? "", /^The bot still runs with the keys in memory: do not stop it yet/);
  });

test("keys of another installation are told apart from the store's own", async (t) => {
  const [mine, other] = [await stopped(t), await stopped(t)];
  copyFileSync(other.key("requests.key"), mine.key("requests.key"));
  for (const name of ["audit.pem", "audit.vkey"]) copyFileSync(other.key(name), mine.key(name));
  const says = (await look(mine.directory)).map(({ saw }) => saw);
  assert.match(says[0] ?? "", /requests\.key is not the key that this store was written with/);
  assert.match(says[1] ?? "", /The audit log was signed with key .*, but .*audit\.pem is /);
  copyFileSync(mine.key("requests.key"), other.key("secret-tags.key"));
  rmSync(other.key("audit.vkey"));
  assert.match((await look(other.directory))[0]?.fix ?? "", /it creates the file from audit\.pem/);
});
