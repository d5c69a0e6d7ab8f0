// F1 for the approval service: a bot killed around signing issues exactly one statement, the approval.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { decodeJwt } from "jose";
import { callerRule } from "../../demo/caller.ts";
import { systemClock } from "../../demo/slack/clock.ts";
import { digestOfText } from "../../src/core/json/digest.ts";
import { freePort } from "../cluster/ports.ts";
import type { CrashPoint } from "../support/bot-child.ts";
import { callerAt, listening, tokenOf } from "../support/caller.ts";
import { approve, cardOf, waitForCardText } from "../support/chat.ts";
import { CrashingBot } from "../support/crashing-bot.ts";
import { ben, finn, startTestEnv } from "../support/test-env.ts";

/** The longest lease and a little more: the next start may take over at once. */
const overALease = 31_000;

const points: readonly CrashPoint[] = [
  { when: "before", word: "statement.issued", times: 1 },
  { when: "after", word: "statement.issued", times: 1 },
];

test("killed while it signs, the bot goes on to one approval, and sends no other bytes", async (t) => {
  const sent = new Set<string>();
  const hook = createServer(async (request, response) => {
    sent.add(await text(request));
    response.end();
  });
  const callback = await listening(t, hook);
  const botPort = await freePort();
  const caller = { name: "gateway", tokenEnv: "TOKEN_GATEWAY", callbacks: [callback], allowPrivateNetwork: true };
  const section = `approval-service: ${JSON.stringify({ issuer: "https://bot.example", callers: [caller] })}\n`;
  let ahead = 0;
  const clock = { ...systemClock, now: () => Date.now() + ahead };
  const testEnv = await startTestEnv(t, {
    slack: { clock },
    config: (config) =>
      config
        .replace("http:\n  port: 0", `http:\n  port: ${botPort}`)
        .replace("  rules:\n", `  rules:\n${callerRule("groups: engineers, assurance: directory")}`) + section,
  });
  const bot = new CrashingBot(testEnv, clock.now, {}, { TOKEN_GATEWAY: tokenOf("gateway") });
  t.after(() => bot.end());
  await bot.start();
  const gateway = callerAt(() => botPort, "gateway");
  const statements: string[] = [];
  for (const point of points)
    await t.test(`killed ${point.when} the commit of ${point.word}`, async () => {
      const { id } = await gateway.ask({ callback });
      const card = await cardOf(testEnv, id);
      await approve(testEnv, ben, card);
      await bot.arm(point);
      approve(testEnv, finn, card).catch(() => undefined);
      await bot.gone();
      ahead += overALease;
      await bot.start();
      // Before it looks, it waits for what may still be under way.
      const hand = setInterval(() => {
        ahead += 1_000;
        bot.leap(1_000);
      }, 100);
      await waitForCardText(testEnv, card, /is approved and signed/).finally(() => clearInterval(hand));
      const { statement } = await gateway.get(id);
      const { decision, voters } = decodeJwt<{ voters: { slack: string }[] }>(statement);
      assert.deepEqual([decision, voters.map(({ slack }) => slack)], ["approved", [ben, finn]]);
      statements.push(statement);
      while (!sent.has(statement)) await new Promise((next) => setTimeout(next, 10));
    });
  await bot.stop();
  const issued = (await testEnv.records()).filter(({ code }) => code === "statement.issued");
  assert.deepEqual(
    issued.map(({ details }) => details.statement),
    statements.map((one) => digestOfText(one)),
  );
  assert.deepEqual([...sent], statements);
});
