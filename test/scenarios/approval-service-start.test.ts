// Tests that one port serves Slack, agents and callers, and that `policy apply` enables the approval service.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { reloadableConfig } from "../../demo/bot.ts";
import { callerRule } from "../../demo/caller.ts";
import { runbookSections } from "../../demo/runbooks.ts";
import { startBot } from "../../src/app/start-bot.ts";
import { silent } from "../store/samples.ts";
import { startAgentTestEnv } from "../support/agents.ts";
import { callerAt, callerTokens } from "../support/caller.ts";
import { approve, cardOf, oneApproval, requestChange, sendCommand } from "../support/chat.ts";
import { callTool, refusalOf, textOf } from "../support/mcp.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, identitySecrets } from "../support/test-env.ts";

const withCaller = (config: string, tokenEnv: string): string =>
  `${config.replace("  rules:\n", `  rules:\n${callerRule("groups: engineers")}`)}approval-service:
  issuer: https://bot.example
  callers: [{ name: gateway, tokenEnv: ${tokenEnv} }]
`;

test("the approval service in HTTP mode", async (t) => {
  const testEnv = await startAgentTestEnv(t, { config: (text) => oneApproval(text) + runbookSections });
  await testEnv.stopBot();
  const { botToken, apiUrl, signingSecret } = testEnv.slack;
  const secrets = { botToken, apiUrl, signingSecret, appToken: null, named: callerTokens, identity: identitySecrets };
  const restarted = Promise.withResolvers<void>();
  let starts = 0;
  const info = (message: string): void => {
    if (message === "countersign is listening") starts += 1;
    if (starts === 2) restarted.resolve();
  };
  const bot = await startBot({
    ...reloadableConfig(testEnv.configFile),
    log: { ...silent, info },
    secrets,
    pace: noRateLimit,
  });
  testEnv.slack.setApp({ requestUrl: `${testEnv.baseUrl}/slack/events` });
  const gateway = callerAt(() => bot.port, "gateway");

  await t.test(
    "Guarantee (statements): A caller can use the approval service only after its configuration is approved",
    async () => {
      const before = readFileSync(testEnv.configFile, "utf8");
      const offer = (tokenEnv: string) => {
        writeFileSync(testEnv.configFile, withCaller(before, tokenEnv));
        return bot.reload();
      };
      await offer("UNSET");
      assert.match(await sendCommand(testEnv, ana, "policy apply because pipelines ask"), /UNSET is not set/);
      await offer("TOKEN_GATEWAY");
      const card = await requestChange(testEnv, ana, "policy apply because pipelines ask");
      assert.equal((await gateway.ask()).refusal?.message, "The approval service is off.");
      await approve(testEnv, ben, card);
      await restarted.promise;
      assert.equal((await gateway.get("r-0000000")).refusal?.code, "no-such-request");
    },
  );

  await t.test("a poll that waits is answered at the decision", async () => {
    const { id } = await gateway.ask();
    const polled = gateway.decided(id);
    await approve(testEnv, ben, await cardOf(testEnv, id));
    assert.equal((await polled).state, "approved");
  });

  await t.test("Guarantee (statements): Agents and schedules can't create or end a caller's request", async () => {
    const agent = { url: testEnv.mcpUrl, token: testEnv.tokenFor(ana) };
    assert.match(textOf(await callTool(agent, "status", { target: "checkout" })), /shop\/checkout/);
    const command = "statement gateway migrate low";
    const proposed = await callTool(agent, "propose_change", { command, reason: "it is due", idempotency_key: "k" });
    assert.equal(refusalOf(proposed), "no-such-verb");
    const { id } = await gateway.ask();
    assert.equal(refusalOf(await callTool(agent, "withdraw_plan", { plan_id: id })), "no-such-request");
    assert.match(
      await sendCommand(testEnv, ana, `schedule "${command}" daily at 03:00`),
      /Unknown command “statement”/,
    );
  });
  await bot.stop();
});
