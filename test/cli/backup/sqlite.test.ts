// Tests `backup` and `restore` on SQLite: the contract, the files that they write, and whose backup they take.
import assert from "node:assert/strict";
import {
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { directoryCheckpointStore } from "../../../src/audit/checkpoint-store.ts";
import { setPublicKeyAside } from "../../../src/audit/signer.ts";
import { sampleEvent } from "../../store/samples.ts";
import { entriesOf, restoredOf, testStore } from "./contract.ts";
import { copyKeys, filesIn, installation, rowsIn } from "./installation.ts";
import { testLost } from "./lost.ts";

testLost("SQLite", async (t) => installation(t));
testStore("SQLite", async (t) => installation(t));

test("a backup is for its owner alone, names the keys that it lacks, and replaces only a backup", async (t) => {
  const here = installation(t);
  await here.live(2);
  const file = await here.backUp();
  assert.equal(statSync(file).mode & 0o777, 0o600);
  const again = await here.ok("backup", file);
  for (const key of ["requests.key", "secret-tags.key", "audit.pem"])
    assert.match(again, new RegExp(`^  ${key} +without it, `, "m"));
  const before = filesIn(here.directory);
  for (const other of [here.config, join(here.data, "store.db"), here.data])
    assert.match((await here.run("backup", other)).err, /exists, and is not a backup/);
  assert.deepEqual(filesIn(here.directory), before);
});

test("an altered log gives no backup, and leaves the last good one and no part of its own", async (t) => {
  const here = installation(t);
  await here.live(5);
  const file = await here.backUp();
  await here.rows(`UPDATE audit SET line = replace(line, '"index":2', '"index":7')`);
  const before = filesIn(here.directory);
  for (const argv of [[file], ["--to-directory", here.directory, "--keep", "1"]]) {
    const { code, err } = await here.run("backup", ...argv);
    assert.equal(code, 1);
    assert.match(err, /No backup was taken.*Entry 2 does not match its own hash/);
  }
  assert.deepEqual(filesIn(here.directory), before);
});

test("--keep deletes only older backups of the same log, and what a killed backup left", async (t) => {
  const [here, other] = [installation(t), installation(t)];
  const folder = join(here.directory, "backups");
  for (const one of [here, other]) await one.live(2);
  const take = async (one = here) =>
    /^Wrote .*\/(.*)$/m.exec(await one.ok("backup", "--to-directory", folder, "--keep", "2"))?.[1];
  const others = await take(other);
  mkdirSync(join(folder, "lost+found"));
  const [stale, fresh] = [".countersign-000000000000.partial", ".countersign-111111111111.partial"];
  for (const name of [stale, fresh, "mine.backup"]) writeFileSync(join(folder, name), "");
  utimesSync(join(folder, stale), 0, 0);
  const [, ...newest] = [await take(), await take(), await take()];
  assert.deepEqual(readdirSync(folder).sort(), [others, fresh, "lost+found", "mine.backup", ...newest].sort());
});

test("wrong arguments are a usage error, and a missing store or file is named", async (t) => {
  const here = installation(t);
  for (const line of ["backup", "backup a b", "backup a --keep 2", "backup --to-directory d --keep 0", "restore"])
    assert.equal((await here.run(...line.split(" "))).code, 2, line);
  assert.match((await here.run("backup", join(here.directory, "a"))).err, /No store found in /);
  assert.match((await here.run("backup", join(here.data, "a"))).err, /The directory .*data does not exist/);
  assert.match((await here.run("restore", "nothing.backup")).err, /nothing\.backup is not a file/);
});

test("--keys writes a Secret with the four files, and overwrites nothing", async (t) => {
  const here = installation(t);
  await here.live(1);
  const file = join(here.directory, "keys.json");
  const { code, out, err } = await here.run("backup", "--keys", file);
  assert.deepEqual([code, out], [0, ""]);
  assert.equal(err, `Wrote the private keys to ${file}. Move the file to your secret store, apart from the backups.\n`);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  const keys = join(here.data, "keys");
  assert.deepEqual(JSON.parse(readFileSync(file, "utf8")), {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "countersign-keys" },
    data: Object.fromEntries(readdirSync(keys).map((name) => [name, readFileSync(join(keys, name), "base64")])),
  });
  assert.match((await here.run("backup", "--keys", file)).err, /already exists/);
});

test("restore --keys puts the saved keys back, also from UTF-16, and replaces no other key", async (t) => {
  const [here, lost, other] = [installation(t), installation(t), installation(t)];
  await Promise.all([here.live(2), other.live(1)]);
  const [backup, file] = [await here.backUp(), join(here.directory, "keys.json")];
  await here.ok("backup", "--keys", file);
  writeFileSync(file, `\ufeff${readFileSync(file, "utf8")}`, "utf16le");
  for (const _ of ["once", "again"]) await lost.ok("restore", "--keys", file);
  assert.equal(statSync(join(lost.data, "keys", "audit.pem")).mode & 0o777, 0o600);
  assert.match(await lost.ok("restore", backup), /The keys in .* fit the backup/);

  const before = filesIn(join(other.data, "keys"));
  assert.match((await other.run("restore", "--keys", file)).err, /has other keys already: requests\.key/);
  assert.match((await other.run("restore", "--keys", other.config)).err, /does not hold requests\.key/);
  assert.deepEqual(filesIn(join(other.data, "keys")), before);
});

test("a restore is refused while a bot has the store, and where the store has moved to PostgreSQL", async (t) => {
  const here = installation(t);
  await here.live(2);
  const file = await here.backUp();
  const store = await here.open();
  const refused = await here.run("restore", file).finally(() => store.close());
  assert.match(refused.err, /A bot or another restore is running on /);
  writeFileSync(join(here.data, "store.moved"), "db:5432/countersign\n");
  assert.match((await here.run("restore", file)).err, /is in db:5432\/countersign\.\nSet DATABASE_URL/);
  assert.equal(await restoredOf(here), null);
});

test("root neither restores nor accepts in the directory of another user's stopped bot", async (t) => {
  const here = installation(t);
  await here.live(2);
  const file = await here.backUp();
  const [, id = ""] = /accept restore (\w+)/.exec(await here.ok("restore", file).then(() => here.ok("accept"))) ?? [];
  if (process.getuid?.() === 0) chownSync(here.data, 65532, 65532);
  else t.mock.method(process as { getuid(): number }, "getuid", () => 0);
  const before = filesIn(here.directory);
  for (const argv of [
    ["restore", file],
    ["accept", "restore", id],
    ["accept", "keys", "audit.pem", "--replace"],
  ])
    assert.match((await here.run(...argv)).err, /belongs to another user.*as the bot's user/s, argv.join(" "));
  assert.deepEqual(filesIn(here.directory), before);
  assert.match(await here.ok("accept"), /accept restore/);
});

test("the replaced store is kept, and so is one that is no database any more", async (t) => {
  const here = installation(t);
  await here.live(2);
  const file = await here.backUp();
  await here.live(3);
  const restore = async () => /is kept as (.*)/.exec(await here.ok("restore", file))?.[1] ?? "";
  assert.equal(rowsIn(await restore(), "SELECT seq FROM audit").length, 5);
  writeFileSync(join(here.data, "store.db"), "no database ".repeat(500));
  assert.match(readFileSync(await restore(), "utf8"), /^no database/);
  assert.equal(await entriesOf(here), 2);
  assert.equal(statSync(join(here.data, "store.db")).mode & 0o777, 0o600);
});

test("another installation's checkpoints or keys refuse a backup, also without a store", async (t) => {
  const [here, other] = [installation(t), installation(t)];
  for (const one of [here, other]) await one.live(2);
  const file = await other.backUp();
  rmSync(join(here.data, "store.db"));
  assert.match((await here.run("restore", file)).err, /another installation.*the checkpoints in .* are signed with/);
  rmSync(here.checkpoints, { recursive: true });
  assert.match((await here.run("restore", file)).err, /another installation.*the key in .*keys is /);
  assert.ok(!existsSync(join(here.data, "store.db")) && !existsSync(here.checkpoints));
});

test("after a lost volume, the store that the bot began there is replaced, and the wrong keys are named", async (t) => {
  const [here, fresh] = [installation(t), installation(t)];
  for (const one of [here, fresh]) await one.live(2);
  const file = await here.backUp();
  rmSync(here.data, { recursive: true });
  const without = await here.ok("restore", file);
  assert.match(without, /These keys are missing in .*requests\.key.*audit\.pem/s);
  await here.ok(...(/If they are lost: countersign (.*)/.exec(without)?.[1] ?? "").split(" "));
  rmSync(here.data, { recursive: true });
  copyKeys(fresh, here);
  const store = await here.open();
  await store.transact((tx) => tx.audit.append(sampleEvent())).finally(() => store.close());
  const said = await here.ok("restore", file);
  assert.match(said, /are not those of the backup:\n {2}requests\.key.*\n {2}audit\.pem/);
  await here.ok(...(/If they are lost: countersign (.*)/.exec(said)?.[1] ?? "").split(" "));
  await (await here.open()).close();
  assert.equal((await restoredOf(here))?.entries, 2);
});

test("a backup from before a new signing key is the installation's own", async (t) => {
  const here = installation(t);
  await here.live(2);
  const file = await here.backUp();
  rmSync(join(here.data, "keys", "audit.pem"));
  setPublicKeyAside(join(here.data, "keys"), 0);
  await directoryCheckpointStore(here.checkpoints).abandon(0);
  await here.live(2);
  await here.ok("restore", file);
  rmSync(join(here.data, "store.db"));
  await here.ok("restore", file);
});

test("a backup is restored with its own keys, although a later key has signed the checkpoints", async (t) => {
  const [here, saved] = [installation(t), installation(t)];
  await here.live(2);
  const file = await here.backUp();
  copyKeys(here, saved);
  rmSync(join(here.data, "keys", "audit.pem"));
  setPublicKeyAside(join(here.data, "keys"), 0);
  await directoryCheckpointStore(here.checkpoints).abandon(0);
  await here.live(3);
  copyKeys(saved, here);
  assert.match(await here.ok("restore", file), /fit the backup/);
  const waiting = await here.ok("accept");
  assert.match(waiting, /at least 3 audit log entries.*it is not signed by/s);
  await here.ok("accept", "restore", /accept restore (\w+)/.exec(waiting)?.[1] ?? "");
  assert.match(await here.ok("audit", "verify"), /entries are intact/);
});

test("no checkpoint is added where those that exist are of another history", async (t) => {
  const here = installation(t);
  await here.live(2);
  const early = await here.backUp("early.backup");
  await here.live(6, "one history");
  const late = await here.backUp("late.backup");
  await directoryCheckpointStore(here.checkpoints).abandon(0);
  await here.ok("restore", early);
  await here.live(2, "another history");
  const before = filesIn(here.checkpoints);
  assert.match(await here.ok("restore", late), /do not match the backup's log\. They stay, and none was added/);
  assert.deepEqual(filesIn(here.checkpoints), before);
});
