// Tests agent sign-in at the demo's provider, both from the bot's address alone and through `countersign mcp`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import { runCli } from "../cli/capture.ts";
import { connectedBySdk, newMachine, pressing } from "../support/agent-sign-in.ts";
import { sharedAgentTestEnv } from "../support/agents.ts";
import { messageText } from "../support/chat.ts";
import { openPlainBrowser } from "../support/plain-browser.ts";
import { errorsOf } from "../support/scenario-steps.ts";

const testEnv = await sharedAgentTestEnv();
const { baseUrl, mcpUrl, idp } = testEnv;
const status = { name: "status", arguments: { target: "checkout" } };

const sent = async (path: string, form: Readonly<Record<string, string>>) =>
  (await fetch(`${idp.issuer}${path}`, { method: "POST", body: new URLSearchParams(form) })).text();

test("the SDK's client registers, signs in and refreshes; a refresh token that is used again ends the sign-in", async (t) => {
  const { client, kept } = await connectedBySdk(t, mcpUrl, (browser, page) => {
    assert.match(
      page.html,
      /Claude Code wants to read what you may read, and to propose changes that people must approve/,
    );
    return browser.press(page, "Sign in as Ana");
  });
  const first = kept.tokens ?? assert.fail();
  kept.tokens = { ...first, access_token: "expired" };
  assert.match(JSON.stringify(await client.callTool(status)), /checkout:v2\.42\.0/);
  const refresh = { grant_type: "refresh_token", client_id: kept.client?.client_id ?? "" };
  for (const { refresh_token = "" } of [first, kept.tokens])
    assert.match(await sent("/token", { ...refresh, refresh_token }), /invalid_grant/);
});

test("after countersign login, the program countersign mcp proposes for Ana, and countersign ops reads", async (t) => {
  const machine = newMachine(t);
  assert.match((await machine.login([baseUrl, "--device"])).err, /does not offer the device flow.*login http\S+\n$/);
  assert.equal((await machine.login([baseUrl], pressing("Sign in as Ana"))).code, 0);
  machine.change(baseUrl, { refreshAt: 0 });
  const client = new Client({ name: "claude-code", version: "1" });
  await client.connect(
    new StdioClientTransport({ command: process.execPath, args: ["src/cli.ts", "mcp"], env: machine.env }),
  );
  t.after(() => client.close());
  const proposal = { command: "restart shop/checkout", reason: "it hangs" };
  const answer = await client.callTool({ name: "propose_change", arguments: proposal });
  assert.notEqual(answer.isError, true, JSON.stringify(answer));
  assert.match(messageText(await testEnv.card(({ text }) => text.includes("checkout"))), /from a terminal or an agent/);
  assert.equal((await runCli(["ops", "status", "shop/checkout"], machine.env)).code, 0);
  assert.notEqual(machine.kept(baseUrl).refreshAt, 0);
  assert.deepEqual(errorsOf(testEnv), []);
});

test("the demo's provider gives no token for another resource, and sends no code off this machine in the clear", async () => {
  const back = "http://127.0.0.1:33418/callback";
  const asked = {
    client_id: "countersign-login",
    redirect_uri: back,
    response_type: "code",
    scope: "read",
    code_challenge: "c".repeat(43),
    code_challenge_method: "S256",
    resource: `${baseUrl}/other`,
  };
  const open = (more: object) =>
    openPlainBrowser({ stopAt: [back] }).open(`${idp.issuer}/authorize?${new URLSearchParams({ ...asked, ...more })}`);
  assert.equal((await open({})).url.searchParams.get("error"), "invalid_target");
  assert.equal((await open({ resource: mcpUrl, redirect_uri: `${back}/else` })).status, 400);
  const body = JSON.stringify({ redirect_uris: ["http://agent.example.invalid/back"] });
  assert.match(await (await fetch(`${idp.issuer}/register`, { method: "POST", body })).text(), /invalid_redirect_uri/);
});
