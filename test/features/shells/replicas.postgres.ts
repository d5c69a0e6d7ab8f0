// Tests shells on two replicas on PostgreSQL: the terminal is connected to one, and all commands reach the other.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { runCli } from "../../cli/capture.ts";
import { freshDatabase } from "../../postgres/fresh.ts";
import { startReplica } from "../../postgres/replicas.ts";
import { cartShell, startShellEnv } from "../../support/shell-terminal.ts";

test("Guarantee (access): a shell takes its code, and is cut, by commands that reach another replica", async (t) => {
  const url = await freshDatabase(t);
  const { testEnv, say, start, complete, open, ended } = await startShellEnv(t);
  const { configFile } = testEnv;
  await testEnv.stopBot();
  const migrated = await runCli(["migrate-to-postgres", "--config", configFile], { DATABASE_URL: url });
  assert.equal(migrated.code, 0, migrated.err);

  const withSlack = await startReplica(testEnv, url, "data");
  writeFileSync(configFile, readFileSync(configFile, "utf8").replace(/^http:\n {2}port: \d+/m, "http:\n  port: 0"));
  // Slack does not know its address, so it gets no command.
  const withTerminal = await startReplica(testEnv, url, "data2", "http");
  await testEnv.slack.waitForConnections(1);

  const assertCutBy = async (line, cause) => {
    const shell = await open(start(cartShell, { COUNTERSIGN_URL: `http://127.0.0.1:${withTerminal.bot.port}` }));
    await say(line);
    assert.equal(await shell.exitCode, 255);
    assert.equal((await ended(shell.id))?.cause, cause);
  };

  try {
    const grant = () => complete("grant me console on production:shop/ for 1h");
    await assertCutBy(`revoke ${await grant()} because it is over`, "grant-ended");
    await grant();
    await assertCutBy("halt agents because of a leak", "halted");
  } finally {
    await Promise.all([withSlack.bot.stop(), withTerminal.bot.stop()]);
  }

  const errors = [...withSlack.faults, ...withTerminal.faults].filter((line) => line.startsWith("error"));
  assert.deepEqual(errors, []);
});
