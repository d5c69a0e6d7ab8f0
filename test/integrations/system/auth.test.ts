// Tests the credentials of `auth` on a server that echoes them: what is sent, when it is renewed, and what is hidden.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { type TestContext, test } from "node:test";
import { systems } from "../../../src/integrations/index.ts";
import { openSystems } from "../../../src/integrations/system/open.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { type ApiAnswer, type ApiCall, startTlsApi } from "../../support/tls-api.ts";
import { ask, clientOf, configWith } from "./open-server.ts";

async function serve(t: TestContext, answer = ({ headers }: ApiCall): ApiAnswer => ({ status: 200, body: headers })) {
  const api = await startTlsApi(answer);
  t.after(() => api.stop());
  const sent = (header = "authorization") => api.calls.map(({ headers }) => headers[header]);
  return { ...api, sent, server: { url: api.url, caFile: writeTemporaryFile(t, "ca.pem", api.ca) } };
}

async function withOAuth(t: TestContext, more: object = {}) {
  const api = await serve(t);
  let issued = 0;
  const idp = await serve(t, () => ({ status: 200, body: { access_token: `token-${++issued}`, expires_in: 100 } }));
  const oauth2 = { tokenUrl: idp.url, caFile: idp.server.caFile, clientId: "the bot", clientSecretEnv: "S", ...more };
  const clock = { at: 0, now: () => clock.at };
  return { api, idp, clock, oauth2, client: clientOf({ ...api.server, auth: { oauth2 } }, { S: "s3/cr+et" }, clock) };
}

test("Guarantee (secrets): Passwords, tokens and secret headers of auth are hidden in a server's answers and errors", async (t) => {
  const api = await serve(t);
  const tokenFile = writeTemporaryFile(t, "token", "from/a-file\n");
  const env = { P: "open sesame", K: "k3y-0f-ours", A: "Custom cust0m" };
  const extra = { headers: { "X-Team": "shop" }, headersEnv: { "X-Key": "K" } };
  const encoded = btoa("bot:open sesame");
  for (const [auth, header, secrets] of [
    [{ basic: { user: "bot", passwordEnv: "P" }, ...extra }, `Basic ${encoded}`, [encoded, env.P, env.K]],
    [{ tokenFile }, "Bearer from/a-file", ["from/a-file"]],
    [{ headersEnv: { Authorization: "A" } }, env.A, ["cust0m"]],
  ] as const) {
    const client = clientOf({ ...api.server, auth }, env);
    const echoed = await ask(client);
    api.failNext("GET", { status: 400, body: { error: `got ${secrets.join(" ")}` } });
    const refused = await ask(client);
    assert.equal(api.sent().at(-1), header);
    assert.match(refused, /400 \(got \[redacted\]/);
    for (const secret of secrets) assert.ok(!`${echoed}${refused}`.includes(secret), secret);
  }
  assert.deepEqual([api.sent("x-team")[0], api.sent("x-key")[0]], ["shop", "k3y-0f-ours"]);
  const { client, idp } = await withOAuth(t);
  idp.failNext("POST", { status: 401, body: { error: "s3/cr+et", error_description: "s3/cr+et is wrong" } });
  assert.equal(await ask(client), "Prometheus cannot be asked: its token endpoint answered 401.");
  assert.match(await ask((await withOAuth(t)).client), /"Bearer \[redacted\]"/);
});

test("a header's variable that is too short to hide is refused", async (t) => {
  const { server } = await serve(t);
  const auth = { headersEnv: { "X-Scope-OrgID": "ORG" } };
  assert.throws(() => clientOf({ ...server, auth }, { ORG: "1" }), /ORG, of the .* is too short for a secret/);
});

test("a token file is read for each call, its former token stays hidden, and without it nothing is sent", async (t) => {
  const api = await serve(t);
  const tokenFile = writeTemporaryFile(t, "token", "first");
  const client = clientOf({ ...api.server, auth: { tokenFile } });
  await ask(client);
  writeFileSync(tokenFile, "second\n");
  api.failNext("GET", { status: 200, text: "first second" });
  assert.equal(await ask(client), "[redacted] [redacted]");
  writeFileSync(tokenFile, "two\nlines");
  assert.match(await ask(client, "POST"), /cannot be asked: its tokenFile .* is empty, or has more than a token\.$/);
  rmSync(tokenFile);
  assert.match(await ask(client, "POST"), /cannot be read \(ENOENT\)/);
  assert.deepEqual(api.sent(), ["Bearer first", "Bearer second"]);
});

test("the bot does not start without a variable or a file of auth, and names it", (t) => {
  const empty = writeTemporaryFile(t, "empty", "");
  for (const [auth, says] of [
    [{ basic: { user: "bot", passwordEnv: "P" } }, /P is not set: the Prometheus needs it/],
    [{ headersEnv: { "X-A": "LINES" } }, /LINES, of the Prometheus, has characters that a header cannot hold/],
    [{ tokenFile: `${empty}.not` }, /The Prometheus has no credential: its tokenFile .*ENOENT/],
    [{ clientCertificate: { certFile: empty, keyFile: empty } }, /are not a certificate and its key/],
  ] as const)
    assert.throws(() => clientOf({ url: "https://127.0.0.1:1", auth }, { LINES: "a\nb" }), says);
});

test("an OAuth token is shared by calls at the same time, kept, and renewed before it expires", async (t) => {
  const { api, idp, clock, client } = await withOAuth(t, { scopes: ["a", "b"], params: { audience: "metrics" } });
  await Promise.all([ask(client), ask(client)]);
  clock.at = 40_000;
  await ask(client);
  clock.at = 91_000;
  await ask(client);
  assert.deepEqual(api.sent(), ["Bearer token-1", "Bearer token-1", "Bearer token-1", "Bearer token-2"]);
  assert.deepEqual(idp.calls[0]?.body, { grant_type: "client_credentials", scope: "a b", audience: "metrics" });
  assert.deepEqual(idp.sent(), Array(2).fill(`Basic ${btoa("the%20bot:s3%2Fcr%2Bet")}`));
});

test("after a 401 a read is sent once more with a new token, and a write is not", async (t) => {
  const { api, idp, clock, client } = await withOAuth(t, { sendSecretIn: "body" });
  api.failNext("GET", { status: 401 });
  assert.match(await ask(client), /"host"/);
  clock.at = 20_000;
  api.failNext("POST", { status: 401 });
  assert.match(await ask(client, "POST"), /does not accept the bot's credential/);
  await ask(client, "POST");
  assert.deepEqual(api.sent(), ["Bearer token-1", "Bearer token-2", "Bearer token-2", "Bearer token-3"]);
  assert.deepEqual(idp.calls[0]?.body, {
    grant_type: "client_credentials",
    client_id: "the bot",
    client_secret: "s3/cr+et",
  });
});

test("a write without a token is refused, not unknown", async (t) => {
  const { api, idp, clock, client } = await withOAuth(t);
  for (const [fault, says] of [
    ["cut-after", /its token endpoint gave no token, because it is unreachable/],
    [{ status: 400, body: { error: "invalid_scope" } }, /answered 400 \(invalid_scope\)/],
    [{ status: 200, body: { access_token: "a", token_type: "DPoP" } }, /without a bearer token/],
    [{ status: 302, headers: { location: api.url } }, /a redirect, which is not followed/],
  ] as const) {
    clock.at += 10_000;
    idp.failNext("POST", fault);
    assert.match(await ask(client, "POST"), says);
  }
  const over = new AbortController();
  clock.at += 10_000;
  const late = client.send({ method: "POST", path: "/", signal: over.signal });
  over.abort();
  assert.match(JSON.stringify(await late), /"refused".*did not get its credential in time/);
  assert.deepEqual(api.calls, []);
});

test("Guarantee (input): A token endpoint is held to the same address rules as its server", async (t) => {
  const { api, idp, oauth2 } = await withOAuth(t);
  const client = clientOf({ ...api.server, allowPrivateNetwork: false, auth: { oauth2 } }, { S: "secret" });
  assert.match(await ask(client), /its token endpoint gave no token, because .* needs allowPrivateNetwork/);
  assert.deepEqual(idp.calls, []);
});

test("a download's redirect gets nothing of auth", async (t) => {
  const api = await serve(t);
  const client = clientOf({ ...api.server, auth: { basic: { user: "bot", passwordEnv: "P" } } }, { P: "secret" });
  api.failNext("GET", { status: 302, headers: { location: "/elsewhere" } });
  await client.download("/log");
  assert.deepEqual(api.sent(), [`Basic ${btoa("bot:secret")}`, undefined]);
});

test("Alertmanager's tenant is sent", async (t) => {
  const api = await serve(t, () => ({ status: 200, body: [] }));
  const config = configWith(
    `alertmanager: ${JSON.stringify([{ ...api.server, allowPrivateNetwork: true, tenant: "shop" }])}`,
  );
  assert.equal(await openSystems(systems, config).all[0]?.examine(), null);
  assert.deepEqual(api.sent("x-scope-orgid"), ["shop"]);
});
