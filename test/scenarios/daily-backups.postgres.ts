// Tests the scheduled backup of two replicas on PostgreSQL.
import assert from "node:assert/strict";
import { globSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { runCli } from "../cli/capture.ts";
import { until } from "../cluster/until.ts";
import { freshDatabase, sql } from "../postgres/fresh.ts";
import { startReplica } from "../postgres/replicas.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { startTestEnv } from "../support/test-env.ts";

test("of two replicas one writes the backup that is due", async (t) => {
  const [directory, url] = [temporaryDirectory(t), await freshDatabase(t)];
  const config = (text: string): string => `${text}backup: { directory: ${directory} }\n`;
  const env = await startTestEnv(t, { config, databaseUrl: url });
  const files = () => globSync(join(directory, "*.backup"));
  const waiting = `SELECT 1 FROM jobs WHERE id = 'backup' AND claimed_by IS NULL AND due_at > extract(epoch FROM now()) * 1000`;
  const jobHasRun = () =>
    until({ what: "the backup's job", withinMs: 60_000 }, async () => (await sql(url, waiting))[0]);

  await env.startBot();
  await jobHasRun();
  await env.stopBot();
  for (const file of files()) rmSync(file);

  const replicas = await Promise.all(["a", "b"].map((name) => startReplica(env, url, name)));
  try {
    await jobHasRun();
  } finally {
    await Promise.all(replicas.map(({ bot }) => bot.stop()));
  }
  const [file = "", ...others] = files();
  assert.deepEqual(others, []);
  assert.match((await runCli(["backup", "--verify", file])).out, /The backup is whole/);
});
