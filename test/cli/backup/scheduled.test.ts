// Tests the thread of the scheduled backups, their settings, and what `doctor` says of them.
import assert from "node:assert/strict";
import { appendFileSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { type TestContext, test } from "node:test";
import { backupSettings, nextBackupAt } from "../../../src/app/backups/settings.ts";
import { backUpInThread } from "../../../src/cli/backup/in-thread.ts";
import { checkBackups } from "../../../src/cli/doctor/backups.ts";
import { checkVacuum } from "../../../src/cli/doctor/vacuum.ts";
import { readConfig } from "../../../src/cli/settings.ts";
import { dayMs } from "../../../src/core/time/duration.ts";
import { installation } from "./installation.ts";

async function withStore(t: TestContext) {
  const here = installation(t);
  const directory = join(here.directory, "backups");
  appendFileSync(here.config, `\nbackup: { directory: ${directory} }\n`);
  await here.live(3);
  const config = readConfig(here.config);
  const { dataDirectory, database, audit } = config;

  function backUp(more = {}, signal = new AbortController().signal): Promise<string> {
    const order = { config: { dataDirectory, database, audit }, databaseUrl: null, directory, keep: 1 };
    return backUpInThread({ ...order, now: Date.now(), ...more }, signal);
  }

  async function doctor(env = {}): Promise<string> {
    const findings = await checkBackups({
      config,
      env,
      database: null,
      slack: null,
      clusters: [],
      bot: null,
      secrets: {},
    });
    return findings.map(({ level, saw }) => `${level} ${saw}`).join("\n");
  }

  return { ...here, backUp, doctor, files: () => globSync(join(directory, "*.backup")) };
}

test("a backup needs no time of the thread that takes the votes", async (t) => {
  const { backUp, files } = await withStore(t);
  const written = backUp();
  const neverSet = new Int32Array(new SharedArrayBuffer(4));
  for (let look = 0; look < 1_200 && files().length === 0; look += 1) Atomics.wait(neverSet, 0, 0, 50);
  const whileBlocked = files();
  assert.deepEqual(whileBlocked, [await written]);
});

test("a backup that is stopped, or would lie with the store or the checkpoints, deletes no good one", async (t) => {
  const { backUp, files, data, checkpoints, doctor } = await withStore(t);
  const good = await backUp();
  await assert.rejects(backUp({}, AbortSignal.abort()));
  await assert.rejects(backUp({ directory: join(data, "..backups") }), /inside the data directory/);
  assert.deepEqual(files(), [good]);
  assert.match(await doctor({ COUNTERSIGN_BACKUP_DIRECTORY: checkpoints }), /^fail .* inside the checkpoints'/);
});

test("doctor fails while the store's files hold copies from before its encryption", async (t) => {
  const { config, data } = await withStore(t);
  const check = () => checkVacuum({ config: readConfig(config), database: null });
  assert.deepEqual(await check(), []);

  using database = new DatabaseSync(join(data, "store.db"));
  database.exec("INSERT INTO settings (name, value) VALUES ('vacuum-due', 'true')");
  assert.match((await check())[0].saw, /not vacuumed/);
});

test("doctor says when the last good backup was made, and that it shares a disk with the store", async (t) => {
  const { backUp, doctor } = await withStore(t);
  assert.match(await doctor(), /^warn .* has no good backup of this store\.\nwarn .* shares a disk with the store/);

  const longAgo = Date.now() - 3 * dayMs;
  const old = `warn The last good one was made at ${new Date(longAgo).toISOString()}`;
  await backUp({ now: longAgo });
  assert.ok((await doctor()).startsWith(old));

  const newest = await backUp({ keep: 2 });
  assert.match(await doctor(), new RegExp(`^ok The last good one was made at \\S+: ${newest}\n`));
  writeFileSync(newest, readFileSync(newest).subarray(0, -20));
  assert.match(await doctor(), new RegExp(`^fail ${newest}: The backup is truncated.*\n${old}`));
});

test("the chart's variables win over the configuration, and a wrong one is named", () => {
  const config = { backup: { directory: "/of/the/file", keep: 3 } };
  const read = (env: Record<string, string>) =>
    backupSettings(config, (name) => env[name.replace("COUNTERSIGN_BACKUP_", "")]) ?? assert.fail();
  const next = (env: Record<string, string>) =>
    new Date(nextBackupAt(read(env), Date.UTC(2026, 0, 1, 12))).toISOString();
  assert.equal(backupSettings({}), null);
  assert.partialDeepStrictEqual(read({ DIRECTORY: "/of/the/chart", KEEP: "7" }), {
    directory: "/of/the/chart",
    keep: 7,
  });
  assert.equal(next({}), "2026-01-02T03:17:00.000Z");
  assert.equal(next({ SCHEDULE: "@daily", TIME_ZONE: "Asia/Tokyo" }), "2026-01-01T15:00:00.000Z");
  assert.equal(next({ SCHEDULE: "0 */6 * * *", TIME_ZONE: "Etc/UTC" }), "2026-01-01T18:00:00.000Z");
  for (const env of [{ KEEP: "0" }, { TIME_ZONE: "Mars" }, { SCHEDULE: "at night" }, { SCHEDULE: "0 0 30 2 *" }])
    assert.throws(() => next(env), { message: new RegExp(`“${Object.values(env)[0]?.replaceAll("*", "\\*")}”`) });
});
