// Tests `countersign mcp` as a relay: headers of both protocol versions, concurrent calls and failures.
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { after, test } from "node:test";
import { startLocalIdp } from "../../demo/idp/idp.ts";
import { requestHeaders } from "../../src/cli/agent/exchange.ts";
import { textAt } from "../../src/core/json/json.ts";
import { newMachine } from "../support/agent-sign-in.ts";
import { eventually } from "../support/hand-clock.ts";
import { startProtectedBot } from "../support/protected-bot.ts";
import { startRelay } from "../support/relay.ts";
import { runCli } from "./capture.ts";

const [bot, other, idp] = await Promise.all([
  startProtectedBot(),
  startProtectedBot(),
  startLocalIdp({ port: 0, clients: [] }),
]);
after(() => Promise.all([bot.stop(), other.stop(), idp.stop()]));
bot.configure(idp.issuer);
const claims = { iss: idp.issuer, sub: "ana", aud: bot.mcpUrl, client_id: "cli", scope: "read" };
const token = idp.sign({ ...claims, exp: Date.now() / 1000 + 86_400 });
const env = { COUNTERSIGN_URL: bot.baseUrl, COUNTERSIGN_TOKEN: `${token}\r\n` };

const _meta = {
  "io.modelcontextprotocol/protocolVersion": "2026-07-28",
  "io.modelcontextprotocol/clientInfo": { name: "claude-code", version: "1" },
  "io.modelcontextprotocol/clientCapabilities": {},
};
const sentLast = (...names: readonly string[]) => names.map((name) => bot.calls.at(-1)?.headers.get(name));

test("a client of 2025 has its name and the agreed version in every call", async (t) => {
  const { ask, call, send } = startRelay(t, env);
  const hello = { protocolVersion: "2025-06-18", capabilities: {}, clientInfo: { name: "Büro\nagent", version: "1" } };
  assert.equal(textAt(await ask("initialize", hello), "result", "protocolVersion"), "2025-06-18");
  send({ method: "notifications/initialized" });
  assert.equal(await call("who"), "who ran");
  assert.deepEqual(sentLast("x-countersign-client", "mcp-protocol-version"), ["B-ro-agent", "2025-06-18"]);
});

test("a client of 2026 gets past the SDK's check of headers, and hears its errors and its subscription", async (t) => {
  const { ask, send, heard } = startRelay(t, env);
  assert.equal(textAt(await ask("tools/call", { name: "who", _meta }), "result", "content", 0, "text"), "who ran");
  assert.deepEqual(sentLast("mcp-protocol-version", "mcp-method", "mcp-name"), ["2026-07-28", "tools/call", "who"]);
  assert.match(textAt(await ask("tools/call", { name: "größe", _meta }), "error", "message"), /größe not found/);
  const future = { ...(_meta as object), "io.modelcontextprotocol/protocolVersion": "2099-01-01" };
  assert.match(textAt(await ask("tools/list", { _meta: future }), "error", "message"), /Unsupported protocol version/);
  assert.equal(requestHeaders({ method: "tasks/get", params: { taskId: "r-1", _meta } }, {})["mcp-name"], "r-1");
  send({ id: "on", method: "subscriptions/listen", params: { notifications: { toolsListChanged: true }, _meta } });
  await eventually(() => heard.some(({ method }) => method === "notifications/subscriptions/acknowledged"));
});

test("a call that waits holds up no other; cancelling it, or closing the input, hangs up at the bot", async (t) => {
  const { send, call, heard, end } = startRelay(t, env);
  const waiting = async (id: string) => {
    const before = bot.calls.length;
    send({ id, method: "tools/call", params: { name: "wait", _meta } });
    await eventually(() => bot.calls.length > before);
    return bot.calls[before];
  };
  const [first, second] = [await waiting("first"), await waiting("second")];
  assert.equal(await call("who"), "who ran");
  send({ method: "notifications/cancelled", params: { requestId: "first" } });
  await first?.hungUp;
  assert.equal(await call("who"), "who ran");
  await end();
  await second?.hungUp;
  assert.deepEqual(
    heard.map(({ id }) => id),
    [1, 2],
  );
});

test("what is no answer becomes an error that names the cause and the next step", async (t) => {
  const { call } = startRelay(t, env);
  const tooMany = JSON.stringify({ jsonrpc: "2.0", id: null, error: { code: -32_000, message: "Wait a little." } });
  const answers: readonly (readonly [number, string, RegExp])[] = [
    [
      401,
      `{"error_description":"Saw ${token}."}`,
      /refused your token\. Saw \[redacted\]\. Put a new token into COUNTERSIGN_TOKEN/,
    ],
    [502, "<html>", /answered with HTTP 502\. Try again in a minute\.$/],
    [200, "<html>", /That is no answer of MCP/],
    [404, "not found", /has no \/mcp\. Its admin must add “agents”/],
    [429, tooMany, /^Wait a little\.$/],
  ];
  for (const [status, body, says] of answers) {
    bot.instead.push({ status, headers: {}, body });
    assert.match(await call("who"), says);
  }
  const gone = await startProtectedBot();
  await gone.stop();
  const away = await startRelay(t, { ...env, COUNTERSIGN_URL: gone.baseUrl }).call("who");
  assert.match(away, /did not answer \(ECONNREFUSED\)\. To check the way to it, type: curl http/);
  assert.match(await startRelay(t, newMachine(t).env).call("who"), /not signed in.*type: countersign login https:/);
});

test("Guarantee (sign-in): The command “countersign mcp” sends a token only to the address that the token is for", async (t) => {
  // Whatever reaches the other server uses this up.
  other.instead.push({ status: 500, headers: {}, body: "" });
  bot.instead.push({ status: 307, headers: { location: other.mcpUrl }, body: "" });
  assert.match(await startRelay(t, env).call("who"), /redirect, which a token never follows/);
  assert.throws(() => startRelay(t, env, other.baseUrl), /COUNTERSIGN_TOKEN is for http:\S+, so it is not sent to/);
  const alone = await runCli(["mcp"], { COUNTERSIGN_TOKEN: token });
  assert.deepEqual([alone.code, alone.out], [2, ""]);
  assert.match(alone.err, /Set COUNTERSIGN_URL/);

  const machine = newMachine(t);
  const file = machine.fileOf(bot.baseUrl);
  const kept = {
    origin: bot.baseUrl,
    issuer: idp.issuer,
    clientId: "cli",
    resource: null,
    refreshWith: {},
    command: "",
  };
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ ...kept, accessToken: token, refreshToken: null, refreshAt: null }));
  const [first, second] = [
    startRelay(t, machine.env),
    startRelay(t, { ...machine.env, COUNTERSIGN_URL: other.baseUrl }),
  ];
  assert.equal(await first.call("who"), "who ran");
  assert.match(await second.call("who"), /not signed in/);
  copyFileSync(file, machine.fileOf(other.baseUrl));
  assert.match(await second.call("who"), /holds no sign-in for/);
  assert.equal(await first.call("who"), "who ran");
  assert.match(
    await startRelay(t, machine.env).call("who"),
    /signed in at several bots\. Name one: countersign mcp http/,
  );
  assert.equal(other.instead.length, 1);
});
