// Tests that a PostgreSQL outage is reported to users, `/readyz` and one log line, with cause and address.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { openLog } from "../../src/cli/log.ts";
import { startServer } from "../postgres/server.ts";
import { sendCommand } from "../support/chat.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

test("a database that takes no connections is one line, with its cause and address", async (t) => {
  const server = await startServer(process.env);
  t.after(() => server.stop());
  const lines: string[] = [];
  const testEnv = await startTestEnv(t, { databaseUrl: server.url });
  const bot = await testEnv.startBot({ log: openLog("info", (line) => void lines.push(line)) });
  while ((await fetch(`http://127.0.0.1:${bot.operationsPort}/readyz`)).status !== 200);
  lines.length = 0;
  await server.kill();
  const until = performance.now() + 5_000;
  const cause = new RegExp(
    `the database 127\\.0\\.0\\.1:${server.port}.* is unavailable: connection refused \\(ECONNREFUSED\\)`,
  );
  let said = "";
  while (performance.now() < until) {
    said = await sendCommand(testEnv, ana, "restart checkout because it hangs");
    await pause(200);
  }
  assert.match(said, cause);
  assert.match(await (await fetch(`http://127.0.0.1:${bot.operationsPort}/readyz`)).text(), cause);
  assert.ok(lines.some((line) => cause.test(line)));
  assert.ok(lines.length <= 12, lines.join(""));
  assert.ok(lines.join("").length < 8_000, `${lines.join("").length} characters`);
  await server.start();
  while (!/waits|r-/.test(await sendCommand(testEnv, ana, "restart checkout because it hangs"))) await pause(100);
});
