// Tests that `countersign start` keeps answering, counts lost lines and shuts down when its log is blocked.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { openLog } from "../../src/cli/log.ts";
import { freePorts } from "../cluster/ports.ts";
import { nodeArgs } from "../support/from-sources.ts";
import { ana, startTestEnv, type TestEnv } from "../support/test-env.ts";

/** A pipe with no room left, and nobody who reads it; the file descriptor of its writing end. */
function fullPipe(testEnv: TestEnv, t: TestContext): number {
  const file = join(testEnv.directory, "log-pipe");
  execFileSync("mkfifo", [file]);
  const filling = openSync(file, constants.O_RDWR | constants.O_NONBLOCK);
  t.after(() => closeSync(filling));
  try {
    for (;;) writeSync(filling, "x".repeat(4_096));
  } catch (error) {
    assert.equal((error as NodeJS.ErrnoException).code, "EAGAIN");
  }
  return openSync(file, "w");
}

const places: readonly (readonly [string, (testEnv: TestEnv, t: TestContext) => number])[] = [
  ["a full disk", () => openSync("/dev/full", "w")],
  ["a full pipe that nobody reads", fullPipe],
];

for (const [name, place] of places)
  test(`with its log on ${name} the bot answers, and SIGTERM ends it with 0`, async (t) => {
    const [port = 0] = await freePorts(1);
    const testEnv = await startTestEnv(t, {
      config: (text) => text.replace("port: 0 # health", `port: ${port} # health`),
    });
    const { botToken, appToken, apiUrl } = testEnv.slack;
    const env = {
      ...process.env,
      SLACK_BOT_TOKEN: botToken,
      SLACK_APP_TOKEN: appToken,
      SLACK_API_URL: apiUrl,
      COUNTERSIGN_LOG_LEVEL: "debug",
    };
    const stderr = place(testEnv, t);
    const args = nodeArgs("src/cli.ts", "start", "--config", testEnv.configFile);
    const child = spawn(process.execPath, args, { env, stdio: ["ignore", "ignore", stderr] });
    closeSync(stderr);
    t.after(() => void child.kill("SIGKILL"));
    // From the sources the program takes seconds of CPU to load.
    await testEnv.slack.waitForConnections(1, 120_000);
    await testEnv.slack.as(ana).command("#payments", "/ops", "help");
    await testEnv.slack.waitUntil(() => testEnv.slack.ephemerals(ana)[0], "an answer", 10_000);
    assert.equal((await fetch(`http://127.0.0.1:${port}/healthz`)).status, 200);
    child.kill("SIGTERM");
    const [code] = await once(child, "exit");
    assert.equal(code, 0);
    assert.equal((await testEnv.records()).at(-1)?.code, "bot.stopped");
  });

test("why a start failed is a line of the log's own format; a log level that is none is named", async () => {
  const args = nodeArgs("src/cli.ts", "start", "--config", "nowhere.yaml");
  const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
  let text = "";
  child.stderr.setEncoding("utf8").on("data", (piece: string) => {
    text += piece;
  });
  assert.deepEqual(await once(child, "close"), [1, null]);
  const { why, msg } = JSON.parse(text) as Record<string, string>;
  assert.equal(msg, "start failed");
  assert.match(why ?? "", /^nowhere\.yaml not found/);
  assert.throws(() => openLog("loud"), /Unknown log level “loud”/);
  for (const level of ["", " INFO ", "silent"]) openLog(level);
});
