// Tests the backups that the bot makes by itself.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { type TestContext, test } from "node:test";
import { dayMs, hourMs } from "../../src/core/time/duration.ts";
import { runCli } from "../cli/capture.ts";
import { until } from "../cluster/until.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { startTestEnv } from "../support/test-env.ts";

async function withBackups(t: TestContext) {
  const directory = join(temporaryDirectory(t), "backups");
  const env = await startTestEnv(t, { config: (text) => `${text}backup: { directory: ${directory}, keep: 2 }\n` });
  const clock = new JumpClock();
  const files = (): string[] => (existsSync(directory) ? readdirSync(directory).sort() : []);
  const posts = (words: RegExp) => env.slack.messages("#countersign-audit").filter(({ text }) => words.test(text));

  function query(sql: string) {
    const database = new DatabaseSync(join(env.directory, "data/store.db"));
    try {
      return database.prepare(sql).all();
    } finally {
      database.close();
    }
  }

  /** Waits until the job has run and waits for its next time. */
  async function jobHasRun(): Promise<void> {
    const waiting = () => `SELECT 1 FROM jobs WHERE id = 'backup' AND claimed_by IS NULL AND due_at > ${clock.now()}`;
    await until({ what: "the backup's job", withinMs: 60_000, everyMs: 50 }, async () => query(waiting())[0]);
    await env.idle();
  }

  async function start(): Promise<void> {
    await env.startBot({ clock, pace: noRateLimit });
    await jobHasRun();
  }

  async function pass(ms: number): Promise<void> {
    clock.jump(ms);
    await jobHasRun();
  }

  return { env, clock, directory, files, posts, query, start, pass };
}

test("a backup is made at the first start and each day, a few are kept, and a bot that was down catches up", async (t) => {
  const { env, clock, directory, files, posts, start, pass } = await withBackups(t);
  await start();
  const [first = "", ...others] = files();
  assert.deepEqual(others, []);
  assert.match((await runCli(["backup", "--verify", join(directory, first)])).out, /The backup is whole/);
  // A thread that closes a file of the store in the wrong way would release the whole process's lock.
  const readLock = `new (require("node:sqlite").DatabaseSync)(process.argv[1]).exec("SELECT * FROM sqlite_schema")`;
  const otherProcess = spawnSync(process.execPath, ["-e", readLock, join(env.directory, "data/store.lock")]);
  assert.match(String(otherProcess.stderr), /database is locked/);

  await pass(dayMs);
  const [, second] = files();
  await env.stopBot();
  await start();
  assert.deepEqual(files(), [first, second], "a restart makes none");

  await env.stopBot();
  clock.jump(3 * dayMs);
  await start();
  assert.deepEqual([files().length, files()[0]], [2, second]);
  assert.deepEqual(posts(/bot's backup/), []);
});

test("the admins hear of a failure once a day, and when the backups work again", async (t) => {
  const { env, directory, files, posts, start, pass } = await withBackups(t);
  await start();
  renameSync(directory, `${directory}.away`);
  writeFileSync(directory, "");

  await pass(dayMs);
  assert.match(posts(/backup failed/)[0]?.text ?? "", /ENOTDIR.* The last good one is from .*CountersignBackupOld/);
  const doctor = await runCli(["doctor", "--config", env.configFile]);
  assert.match(doctor.out, /backups.*(not writable|ENOTDIR)/);
  await pass(hourMs);
  assert.equal(posts(/backup failed/).length, 1);
  await pass(dayMs);
  assert.equal(posts(/backup failed/).length, 2);

  rmSync(directory);
  renameSync(`${directory}.away`, directory);
  await pass(hourMs);
  assert.deepEqual([files().length, posts(/backups work again/).length], [2, 1]);
});

test("a bot on a new, empty store deletes no backup of the lost one", async (t) => {
  const { env, files, posts, start, pass } = await withBackups(t);
  await start();
  await pass(dayMs);
  const ofLostStore = files();

  await env.stopBot();
  rmSync(join(env.directory, "data"), { recursive: true });
  await start();
  assert.match(posts(/backup failed/)[0]?.text ?? "", /does not verify.*It has made none of this store yet/);
  assert.deepEqual(files(), ofLostStore);

  await env.stopBot();
  for (const name of ["data", "checkpoints"]) rmSync(join(env.directory, name), { recursive: true });
  await start();
  for (let day = 0; day < 2; day += 1) await pass(dayMs);
  assert.deepEqual([files().length, files().slice(0, 2)], [4, ofLostStore]);
});

test("a half file does not count, and a backup that twice ended the bot is reported, not begun at each start", async (t) => {
  const { env, clock, directory, files, posts, query, start, pass } = await withBackups(t);
  const restartAfterCrashes = async (count: number): Promise<void> => {
    await env.stopBot();
    query(`UPDATE settings SET value = json_set(value, '$.unfinished', ${count}) WHERE name = 'backups'`);
    clock.jump(dayMs);
    await start();
  };
  await start();
  const [draft, first] = [".countersign-0123456789ab.partial", files()[0]];
  writeFileSync(join(directory, draft), "half");

  await restartAfterCrashes(1);
  const afterOneCrash = files();
  assert.deepEqual([afterOneCrash.length, afterOneCrash[1]], [3, first]);

  await restartAfterCrashes(2);
  assert.deepEqual(files(), afterOneCrash);
  assert.match(posts(/backup failed/)[0]?.text ?? "", /The bot stopped during each of two attempts/);
  await pass(hourMs);
  assert.equal(posts(/backups work again/).length, 1);
});
