// Tests the bundled program on PostgreSQL and Redis, in a folder without packages: pg and BullMQ's scripts must be in it.
import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { bundle, workers } from "../../deploy/bundle.ts";
import { freshDatabase } from "../postgres/fresh.ts";
import { startProgram } from "../support/program.ts";
import { ask, seedDeployment, until } from "../support/scenario-steps.ts";
import { ben, finn, startTestEnv } from "../support/test-env.ts";
import { given } from "./harness.ts";

const folder = mkdtempSync(join(tmpdir(), "countersign-bundle-"));
after(() => rmSync(folder, { recursive: true, force: true }));
await bundle([{ in: "src/cli.ts", out: "src/cli" }, ...workers], folder);
copyFileSync("package.json", join(folder, "package.json"));

for (const [queue, env] of Object.entries({ PostgreSQL: {}, Redis: { REDIS_URL: given("TEST_REDIS_URL") } }))
  test(`the bundle makes an approved change with its queue on ${queue}`, async (t) => {
    const DATABASE_URL = await freshDatabase(t, given("TEST_QUEUE_DATABASE_URL"));
    const testEnv = await startTestEnv(t);
    seedDeployment(testEnv.cluster, "bundled");
    const bot = await startProgram(t, testEnv, join(folder, "src", "cli.js"), { DATABASE_URL, ...env });
    const card = await ask(testEnv, "scale shop/bundled 3", "bundled");
    await testEnv.vote(ben, card, "approve");
    await testEnv.vote(finn, card, "approve");
    await until(testEnv, card, "is done and verified");
    assert.equal(await bot.stop(), 0);
    assert.deepEqual(bot.errors, []);
    const [connected = "", ...troubles] = bot.log.filter((line) => /"msg":"[^"]*queue/.test(line));
    assert.match(connected, new RegExp(`"queue":"${queue} at .*job queue connected`));
    assert.deepEqual(troubles, []);
  });
