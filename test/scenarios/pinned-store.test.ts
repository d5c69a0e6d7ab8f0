// Tests that the configuration file can't choose another store than the one that is pinned outside it.
import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { loadContext } from "../../src/app/load-context.ts";
import { checkPins } from "../../src/cli/doctor/pins.ts";
import { withPinFlags, withPins } from "../../src/cli/store-pins.ts";
import { isConfigErrors, withPolicy } from "../../src/config/load.ts";
import { configWith } from "../integrations/system/open-server.ts";
import { compileCache } from "../runner/node-settings.ts";
import { sendCommand } from "../support/chat.ts";
import { startProgram } from "../support/program.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

const pins = {
  COUNTERSIGN_DATA_DIRECTORY: "/pinned/data",
  COUNTERSIGN_CHECKPOINTS: "/pinned/checkpoints",
  COUNTERSIGN_DATABASE_URL_ENV: "BOT_DATABASE",
};

test("Guarantee (policy): A file that names an empty store does not escape the accepted policy, if the store is pinned", async (t) => {
  const testEnv = await startTestEnv(t);
  const { directory, configFile } = testEnv;
  await testEnv.startBot();
  await testEnv.stopBot();
  const text = readFileSync(configFile, "utf8").replace("count: 2", "count: 1");
  writeFileSync(configFile, text.replace(/(dataDirectory|checkpoints): .*/g, `$1: ${join(directory, "empty")}-$1`));
  const bot = await startProgram(t, testEnv, "src/cli.ts", {
    ...compileCache,
    COUNTERSIGN_DATA_DIRECTORY: join(directory, "data"),
    COUNTERSIGN_CHECKPOINTS: join(directory, "checkpoints"),
  });
  assert.match(await sendCommand(testEnv, ana, "scale search 3 because of load"), /waits for 2 approvals/);
  assert.equal(await bot.stop(), 0);
  assert.equal(bot.log.filter((line) => line.includes("a pin overrides the configuration file")).length, 2);
  assert.ok(!existsSync(join(directory, "empty-dataDirectory")) && !existsSync(join(directory, "empty-checkpoints")));
});

test("pins hold beside the accepted settings too, a flag wins over its variable, and the file keeps its timeouts", () => {
  const file = configWith("database: { urlEnv: OTHER, caFile: /other.pem, lockTimeout: 1s }");
  const pinned = withPins(file, withPinFlags(pins, { checkpoints: "/flag" }));
  for (const config of [pinned, withPolicy(pinned, file.policySource, loadContext)]) {
    assert.ok(!isConfigErrors(config));
    const { urlEnv, caFile, lockTimeoutMs } = config.database;
    assert.deepEqual(
      [config.dataDirectory, config.audit.checkpoints, urlEnv, caFile, lockTimeoutMs],
      ["/pinned/data", "/flag", "BOT_DATABASE", null, 1_000],
    );
  }
  assert.equal(withPins(configWith(""), pins).database.isWanted, false, "an unset variable still means SQLite");
  assert.throws(() => withPinFlags({}, { "data-directory": "" }), /--data-directory needs a value/);
});

test("doctor names what is not pinned, and what a pin overrides", () => {
  const said = (env: NodeJS.ProcessEnv) => checkPins(configWith(""), env).map(({ level, saw }) => `${level} ${saw}`);
  assert.match(said({}).join(), /^warn Not pinned: dataDirectory, database, audit\.checkpoints\. /);
  assert.match(
    said({ COUNTERSIGN_DATA_DIRECTORY: "/data/" }).join(),
    /^warn Not pinned: database, audit\.checkpoints\. [^,]*, which[^,]*$/,
  );
  assert.deepEqual(said({ ...pins, COUNTERSIGN_CHECKPOINTS: "/checkpoints" }), [
    "ok It is pinned outside the configuration file.",
    "warn dataDirectory is /data in the file, and the bot uses /pinned/data, as it is pinned.",
  ]);
});
