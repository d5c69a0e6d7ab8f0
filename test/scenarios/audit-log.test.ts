// Tests that a whole scenario's audit log matches the event schemas and verifies from files and the key alone.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { Ajv2020, type ValidateFunction } from "ajv/dist/2020.js";
import { auditCommand } from "../../src/audit/cli.ts";
import { recordSchema } from "../../src/audit/events/schema.ts";
import { ana, ben, chloe, finn, startTestEnv } from "../support/test-env.ts";

test("every event that a story emits is as its schema says", async (t) => {
  const testEnv = await startTestEnv(t);
  const { slack } = testEnv;
  const bot = await testEnv.startBot();
  await slack.as(ana).command("#payments", "/ops", "rollback checkout because it crashes since 42");
  const card = await testEnv.card(
    (message) => message.text.includes("Roll back checkout") && message.text.includes("waits"),
  );
  await testEnv.vote(ana, card, "approve").catch(() => undefined);
  await testEnv.vote(ben, card, "approve");
  await slack.waitForMessage(
    (message) => message.ts === card.ts && JSON.stringify(message.blocks).includes("approved"),
  );
  await testEnv.vote(finn, card, "approve");
  await slack.waitForMessage(
    (message) => message.ts === card.ts && message.text.includes("is done and verified"),
    15_000,
  );
  await slack.as(ana).command("#payments", "/ops", "scale checkout 3 --dry-run");
  await slack.waitForMessage((message) => message.text.includes("Dry run"));
  await slack.as(ana).command("#payments", "/ops", "scale checkout 3");
  const second = await testEnv.card(
    (message) => message.text.includes("Scale checkout") && message.text.includes("waits"),
  );
  await testEnv.vote(chloe, second, "deny", "not during the sale");
  await slack.waitForMessage((message) => message.ts === second.ts && message.text.includes("denied"));
  await slack.as(ana).command("#payments", "/ops", "halt because of a test");
  await slack.waitForMessage(
    (message) => message.text.includes("is done and verified") && message.text.includes("Halt"),
    10_000,
  );
  await bot.stop();
  const exported = join(testEnv.directory, "export.jsonl");
  const ajv = new Ajv2020({ strict: false });
  const records = await testEnv.records();
  const wrong: string[] = [];
  for (const record of records) {
    const validate: ValidateFunction = ajv.compile(recordSchema(record.code));
    const valid: boolean = validate(record);
    if (!valid)
      wrong.push(`#${record.seq} ${record.code}: ${ajv.errorsText(validate.errors)} ${JSON.stringify(record.details)}`);
    ajv.removeSchema();
  }
  assert.deepEqual(wrong, []);
  const codes = new Set<string>(records.map((record) => record.code));
  for (const code of [
    "request.created",
    "vote.refused",
    "vote.cast",
    "request.approved",
    "write.intended",
    "write.done",
    "execution.verified",
    "execution.ended",
    "request.dry-run",
    "request.denied",
    "setting.changed",
  ]) {
    assert.ok(codes.has(code), `${code} was recorded`);
  }
  await testEnv.exportLog(exported);
  const verified = await auditCommand(
    [
      "verify",
      "--log",
      exported,
      "--checkpoints",
      join(testEnv.directory, "checkpoints"),
      "--key",
      join(testEnv.directory, "data", "keys", "audit.vkey"),
    ],
    { lines: null, checkpoints: null, key: null },
  );
  assert.equal(verified.exitCode, 0, verified.output);
});
