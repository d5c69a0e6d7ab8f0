// Tests `countersign login` and `logout`, and the MCP SDK's OAuth client, against the real oidc-provider.
import assert from "node:assert/strict";
import { existsSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { after, test } from "node:test";
import { grantedScopes } from "../../src/cli/login.ts";
import { connectedBySdk, newMachine, pressing } from "../support/agent-sign-in.ts";
import { nativeClient } from "../support/certified-api.ts";
import { startCertifiedProvider } from "../support/certified-provider.ts";
import { startProtectedBot } from "../support/protected-bot.ts";
import { startRelay } from "../support/relay.ts";
import { identitySecrets } from "../support/test-env.ts";
import { runCli } from "./capture.ts";

const bot = await startProtectedBot();
const { baseUrl, mcpUrl } = bot;
let format: "jwt" | "opaque" = "jwt";
const provider = await startCertifiedProvider({
  redirectUris: [`${baseUrl}/back`],
  clientSecret: identitySecrets.providerClientSecret,
  algorithm: "ES256",
  claimsInIdToken: true,
  api: { resource: mcpUrl, format: () => format },
  person: { subject: "ana", name: "Ana", email: "ana@example.com", groups: [] },
});
after(() => Promise.all([bot.stop(), provider.stop()]));

function configure(oauth: object = {}): void {
  format = "introspect" in oauth ? "opaque" : "jwt";
  provider.decline(false);
  bot.configure(provider.issuer, { oauth: { loginClientId: nativeClient, ...oauth } });
}

test("the SDK's client finds its way from a bare 401 to a tool", async (t) => {
  configure();
  const { client, kept } = await connectedBySdk(t, mcpUrl, pressing());
  await client.callTool({ name: "propose_change" });
  const { subject, client: id, scopes } = bot.calls.at(-1)?.bearer ?? {};
  assert.deepEqual([subject?.subject, id, scopes], ["ana", kept.client?.client_id, ["read", "propose"]]);
});

test("login in a browser keeps tokens that only their owner reads, and logout revokes them", async (t) => {
  configure();
  const machine = newMachine(t);
  const { code, out, err, address } = await machine.login([`${mcpUrl}/`]);
  assert.equal(code, 0, err);
  assert.match(out, /You are signed in at http:\S+\d\. Your agent may read and propose\./);
  const asked = Object.fromEntries(address?.searchParams ?? []);
  assert.deepEqual(
    [asked.resource, asked.code_challenge_method, asked.scope],
    [mcpUrl, "S256", "read propose offline_access"],
  );
  const [file, kept] = [machine.fileOf(baseUrl), machine.kept(baseUrl)];
  assert.deepEqual([statSync(file).mode & 0o777, statSync(dirname(file)).mode & 0o777], [0o600, 0o700]);
  assert.ok(![kept.accessToken, kept.refreshToken ?? ""].some((token) => out.includes(token)));
  const relay = startRelay(t, machine.env);
  assert.equal(await relay.call("who"), "who ran");

  assert.deepEqual(await runCli(["logout"], machine.env), {
    code: 0,
    out: `You are signed out of ${baseUrl}.\n`,
    err: "",
  });
  assert.equal(
    await relay.call("who"),
    `You are not signed in to Countersign. In a terminal, type: countersign login ${baseUrl}`,
  );
  writeFileSync(file, JSON.stringify({ ...kept, accessToken: "expired" }));
  assert.match(
    await relay.call("who"),
    /could not be refreshed.*revoked \(invalid_grant\)\. To sign in again, type: countersign login http/,
  );
});

test("login on another device gives a read-only agent, here with opaque tokens", async (t) => {
  configure({ introspect: true });
  const machine = newMachine(t);
  const { code, out, err } = await machine.login(
    [baseUrl, "--device", "--scope", "read"],
    pressing("Continue", "Continue"),
  );
  assert.equal(code, 0, err);
  assert.match(out, /The code is [A-Z]{4}-[A-Z]{4}\n.*Your agent may read\./s);
  const relay = startRelay(t, machine.env);
  assert.equal(await relay.call("who"), "who ran");
  assert.equal(
    await relay.call("propose_change"),
    `The access token lacks the scope propose. This call needs it. To sign in again, type: countersign login ${baseUrl} --device`,
  );
  const asAccessToken = { COUNTERSIGN_URL: baseUrl, COUNTERSIGN_TOKEN: machine.kept(baseUrl).refreshToken ?? "" };
  assert.match(await startRelay(t, asAccessToken).call("who"), /refused your token.*another audience/);
});

test("Guarantee (sign-in): Programs that share a sign-in use each refresh token only once", async (t) => {
  configure();
  const machine = newMachine(t);
  await machine.login([baseUrl]);
  const relays = [1, 2, 3].map(() => startRelay(t, machine.env));
  // Due by the clock, then refused by the bot: a token that is used twice would end the sign-in at this provider.
  for (const change of [{ refreshAt: 0 }, { accessToken: "expired" }, { refreshAt: 0 }]) {
    const before = machine.kept(baseUrl).refreshToken;
    machine.change(baseUrl, change);
    const answers = await Promise.all(relays.flatMap(({ call }) => [call("who"), call("who")]));
    assert.deepEqual(new Set(answers), new Set(["who ran"]));
    assert.notEqual(machine.kept(baseUrl).refreshToken, before);
  }
});

test("a refresh that is under way when the input closes is stored before the program ends", async (t) => {
  configure();
  const machine = newMachine(t);
  await machine.login([baseUrl]);
  machine.change(baseUrl, { refreshAt: 0 });
  const { send, end } = startRelay(t, machine.env);
  send({ id: 1, method: "ping" });
  await end();
  assert.notEqual(machine.kept(baseUrl).refreshAt, 0);
});

test("with scopes as Entra ID names them, login sends a resource only where that is their prefix", async (t) => {
  for (const [scopePrefix, resource] of [
    ["api://1f2e/", null],
    [`${mcpUrl}/`, mcpUrl],
  ] as const) {
    configure({ scopePrefix });
    provider.decline(true);
    const asked = (await newMachine(t).login([baseUrl, "--scope", "read"])).address?.searchParams;
    const sent = ["scope", "resource", "prompt"].map((name) => asked?.get(name));
    assert.deepEqual(sent, [`${scopePrefix}read offline_access`, resource, null]);
  }
});

test("a token that may do more than was asked for is not kept; one that may do less says so", () => {
  const offer = { scopePrefix: "api://1f2e/", scopes: { read: "api://1f2e/read", propose: "api://1f2e/propose" } };
  assert.throws(() => grantedScopes({ scopes: ["api://1f2e/read", "propose"] }, offer, ["read"]), /asked to read only/);
  assert.throws(() => grantedScopes({ scopes: ["profile"] }, offer, ["read"]), /did not grant the scope/);
  assert.deepEqual(grantedScopes({ scopes: ["read"] }, offer, ["read", "propose"]), ["read"]);
});

test("a call at the loopback port without the sign-in's state ends nothing", async (t) => {
  configure();
  const machine = newMachine(t);
  const { code } = await machine.login([baseUrl], pressing(), async (address) => {
    const stray = await fetch(`${address.searchParams.get("redirect_uri")}?code=other&state=other`);
    assert.equal(stray.status, 400);
  });
  assert.equal(code, 0);
});

test("a login that fails says why and keeps nothing", async (t) => {
  const machine = newMachine(t);
  const fails = async (words: readonly string[], status: number, says: RegExp) => {
    const { code, err } = await machine.login(words);
    assert.match(err, says);
    assert.deepEqual([code, existsSync(machine.fileOf(baseUrl))], [status, false]);
  };
  configure({ audience: "api://other" });
  await fails(
    [baseUrl],
    1,
    /refused your token\. The access token is for another audience than api:\/\/other\. The token was not kept/,
  );
  provider.decline(true);
  await fails([baseUrl], 1, /denied access: you declined.*\(access_denied\)/);
  await fails([baseUrl, "--device", "--client-id", "unknown"], 1, /does not know this client id/);
  configure({ loginPort: Number(new URL(baseUrl).port) });
  await fails([baseUrl], 1, /needs port \d+ of 127.0.0.1, which is not free \(EADDRINUSE\)/);
  configure({ loginClientId: undefined });
  await fails([baseUrl], 1, /names no client.*countersign login \S+ --client-id ID/);
  await fails(
    [baseUrl.replace("127.0.0.1", "localhost")],
    1,
    /says that it is http:\/\/127.0.0.1:\d+\. If that is your bot/,
  );
  await fails(["http://ops.example.invalid"], 2, /can't be used: it is not https/);
  await fails([`${baseUrl}/mcp?access_token=hush`], 2, /^(?!.*hush).*more than \/mcp/s);
  await fails([baseUrl, "--scope", "write"], 2, /--scope is read or propose, not “write”/);
  await fails([], 2, /Name the bot/);
});

test("logout deletes the tokens also when they cannot be revoked, and says so", async (t) => {
  configure();
  const machine = newMachine(t);
  await machine.login([baseUrl]);
  machine.change(baseUrl, { issuer: `${provider.issuer}/moved` });
  const { code, err } = await runCli(["logout", baseUrl], machine.env);
  assert.match(err, /deleted here, but were not revoked/);
  assert.deepEqual([code, existsSync(machine.fileOf(baseUrl))], [1, false]);
  assert.equal((await runCli(["logout"], machine.env)).out, "You are not signed in.\n");
});
