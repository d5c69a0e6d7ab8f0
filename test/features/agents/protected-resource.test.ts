// Tests which agent access tokens are accepted, and the response to all others.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { newTokenKey } from "../../../demo/sign-in/jwt.ts";
import { openResourceServer } from "../../../src/app/resource-server.ts";
import { checkAgentTokens } from "../../../src/cli/doctor/agent-tokens.ts";
import type { WebResponse } from "../../../src/core/http/route.ts";
import type { Bearer } from "../../../src/core/ports/agents.ts";
import { HandClock } from "../../support/hand-clock.ts";
import { agentConfig, configOf, plainText } from "../../support/protected-bot.ts";
import { identitySecrets } from "../../support/test-env.ts";

const baseUrl = "https://ops.example.com";
const resource = `${baseUrl}/mcp`;
const metadata = `resource_metadata="${baseUrl}/.well-known/oauth-protected-resource/mcp"`;
const key = newTokenKey("ES256");

/** A provider that counts its calls, and has a second authorization server as Okta does. */
async function arrive(t: TestContext, agents: (issuer: string) => object = () => ({})) {
  const provider = { keys: [key.jwk], isDown: false, calls: [] as string[], says: {} as object };
  const server = createServer(async (request, response) => {
    const path = request.url ?? "";
    provider.calls.push(path);
    await text(request);
    const discovery = {
      issuer: issuer + path.split("/.well-known")[0],
      jwks_uri: `${issuer}/keys`,
      scopes_supported: ["read"],
      authorization_endpoint: issuer,
      token_endpoint: issuer,
      introspection_endpoint: `${issuer}/introspect`,
    };
    const body = path === "/keys" ? { keys: provider.keys } : path === "/introspect" ? provider.says : discovery;
    response.writeHead(provider.isDown ? 502 : 200, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const [clock, logged] = [new HandClock(), [] as unknown[]];
  const keep = (...line: unknown[]) => void logged.push(line);
  const log = { debug: keep, info: keep, warn: keep, error: keep };
  const now = { config: agentConfig({ baseUrl, issuer, agents: agents(issuer) }) };
  const door = openResourceServer({ inForce: () => now.config, clock, log, secrets: { identity: identitySecrets } });
  const times = { iss: issuer, exp: clock.now() / 1000 + 3_600 };
  const claims = { ...times, sub: "ana", aud: resource, client_id: "claude", scope: "read propose" };
  const shown = (token: string) => door.authenticate(new Map([["authorization", `Bearer ${token}`]]));
  const asked = (path: string) => provider.calls.filter((one) => one === path).length;
  const signed = (more: object = {}) => shown(key.sign({ ...claims, ...more }));
  return { provider, issuer, clock, logged, now, door, times, claims, shown, signed, asked };
}

const said = (answer: Bearer | WebResponse): string =>
  "status" in answer
    ? `${answer.status} ${JSON.parse(answer.body).error_description}`
    : `${answer.subject.subject} by ${answer.client}: ${answer.scopes.join(" ")}`;
const challengeOf = (answer: Bearer | WebResponse) => ("status" in answer ? answer.headers["www-authenticate"] : "");
const letIn = "ana by claude: read propose";

test("the metadata stands at both addresses, and a bare call is told where", async (t) => {
  const { door, issuer } = await arrive(t, () => ({ oauth: { loginClientId: "cli" } }));
  const paths = door.routes.map(({ path }) => path);
  assert.deepEqual(paths, ["/.well-known/oauth-protected-resource/mcp", "/.well-known/oauth-protected-resource"]);
  for (const { answer } of door.routes)
    assert.deepEqual(JSON.parse((await answer({ query: new URLSearchParams(), headers: new Map(), body: "" })).body), {
      resource,
      resource_name: "Countersign",
      authorization_servers: [issuer],
      scopes_supported: ["read", "propose"],
      bearer_methods_supported: ["header"],
      countersign_login: { client_id: "cli", scopes: { read: "read", propose: "propose" } },
    });
  const bare = await door.authenticate(new Map());
  assert.match(said(bare), /^401 Sign in/);
  assert.equal(challengeOf(bare), `Bearer scope="read propose", ${metadata}`);
  const lacks = door.lacksScope("propose");
  assert.equal(said(lacks), "403 The access token lacks the scope propose.");
  assert.match(
    challengeOf(lacks) ?? "",
    /^Bearer error="insufficient_scope", .*scope="read propose", resource_metadata=/,
  );
});

test("Guarantee (sign-in): An agent needs an unexpired access token that the identity provider issued for this bot, naming a user and a client", async (t) => {
  const { signed, shown, claims, clock, logged, door } = await arrive(t);
  assert.equal(said(await signed()), letIn);
  assert.equal(said(await signed({ aud: ["other", resource], scope: "openid read" })), "ana by claude: read");
  const seconds = clock.now() / 1000;
  const refused: readonly (readonly [object, RegExp])[] = [
    [{ iss: "https://id.example.org" }, /another issuer/],
    [{ aud: `${resource}/` }, /another audience than https:\/\/ops.example.com\/mcp/],
    [{ aud: undefined }, /another audience/],
    [{ exp: seconds }, /has expired/],
    [{ exp: undefined }, /when it expires/],
    [{ nbf: seconds + 31 }, /not valid yet/],
    [{ scope: undefined, nonce: "n" }, /ID token/],
    [{ at_hash: "x" }, /ID token/],
    [{ typ: "ID" }, /ID token/],
    [{ typ: "Refresh" }, /refresh token/],
    [{ cnf: { jkt: "x" } }, /bound to a key/],
    [{ client_id: undefined }, /names no client/],
    ...[undefined, " ", 7, "claude", "claude@clients"].map((sub) => [{ sub }, /names no person/] as const),
    [{ idtyp: "app" }, /names no person/],
  ];
  for (const [change, why] of refused) {
    const answer = await signed(change);
    assert.match(said(answer), new RegExp(`^401 .*${why.source}`), JSON.stringify(change));
    assert.match(challengeOf(answer) ?? "", /^Bearer error="invalid_token", .*resource_metadata=/);
  }
  const [head, body, signature] = key.sign(claims).split(".");
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
  const shared = `${part({ alg: "HS256", kid: key.kid })}.${body}`;
  const forged: readonly (readonly [string, RegExp])[] = [
    [`${head}.${part({ ...claims, sub: "finn" })}.${signature}`, /wrong signature/],
    [`${part({ alg: "none" })}.${body}.`, /signed with none of RS256/],
    [`${shared}.${createHmac("sha256", JSON.stringify(key.jwk)).update(shared).digest("base64url")}`, /none of RS256/],
    [newTokenKey("ES256").sign(claims), /none of the provider's keys/],
    ["opaque-token", /not a JWT.*agents.oauth.introspect/],
    ["two words", /holds no token/],
  ];
  for (const [token, why] of forged) {
    const answer = await shown(token);
    assert.match(said(answer), new RegExp(`^401 .*${why.source}`));
    assert.ok(!JSON.stringify([answer, logged]).includes(token));
  }
  assert.match(said(await signed({ scope: "openid reading" })), /^403 .*lacks the scope read/);
  const query = new URLSearchParams({ access_token: key.sign(claims) });
  for (const headers of [new Map(), new Map([["authorization", `Bearer ${key.sign(claims)}`]])])
    assert.match(said(await door.authenticate(headers, query)), /^400 A token in the address/);
});

test("tokens as Okta, Entra ID, Keycloak and Auth0 document them name the linked person", async (t) => {
  const { now, issuer, times, shown, door } = await arrive(t);
  const products: readonly (readonly [object, object])[] = [
    [
      { issuer: `${issuer}/oauth2/default`, audience: "api://default", subjectClaim: "uid" },
      {
        iss: `${issuer}/oauth2/default`,
        aud: "api://default",
        sub: "ana@example.com",
        uid: "ana",
        cid: "claude",
        scp: ["read", "propose"],
      },
    ],
    [{}, { aud: [resource, "account"], sub: "ana", azp: "claude", typ: "Bearer", scope: "profile read propose" }],
    [
      { scopes: { read: "read:ops", propose: "propose:ops" } },
      { aud: [resource, `${issuer}/userinfo`], sub: "ana", azp: "claude", scope: "read:ops propose:ops" },
    ],
    [{ audience: "1f2e" }, { aud: "1f2e", sub: "ana", appid: "claude", scp: "read propose" }],
    [
      { audience: "1f2e", scopePrefix: "api://1f2e/" },
      { aud: "1f2e", sub: "ana", azp: "claude", scp: "read propose" },
    ],
  ];
  for (const [oauth, claims] of products) {
    now.config = agentConfig({ baseUrl, issuer, agents: { oauth } });
    assert.deepEqual(await shown(key.sign({ ...times, ...claims })), {
      subject: { issuer, subject: "ana" },
      client: "claude",
      scopes: ["read", "propose"],
      expiresAt: times.exp * 1000,
    });
  }
  assert.match(challengeOf(door.lacksScope("propose")) ?? "", /scope="api:\/\/1f2e\/read api:\/\/1f2e\/propose"/);
});

test("only listed clients get in where the configuration in force says so", async (t) => {
  const { now, issuer, signed } = await arrive(t);
  assert.equal(said(await signed()), letIn);
  const agents = {
    clients: [{ id: "code", title: "VS Code" }],
    oauth: { onlyListedClients: true, loginClientId: "cli" },
  };
  now.config = agentConfig({ baseUrl, issuer, agents });
  assert.match(said(await signed()), /^403 This client is not allowed here.*agents.clients/);
  for (const client_id of ["code", "cli"]) assert.match(said(await signed({ client_id })), /^ana by /);
  now.config = configOf(plainText());
  assert.equal(((await signed()) as WebResponse).status, 404);
});

test("a new key is taken and a withdrawn one is not; made-up key ids cause one call in ten seconds", async (t) => {
  const { provider, clock, signed, shown, claims, asked } = await arrive(t);
  await Promise.all([signed(), signed()]);
  clock.advance(10_000);
  const next = newTokenKey("ES256");
  for (let count = 0; count < 5; count += 1) assert.match(said(await shown(next.sign(claims))), /^401/);
  assert.equal(asked("/keys"), 2);
  provider.keys = [key.jwk, next.jwk];
  clock.advance(10_000);
  assert.equal(said(await shown(next.sign(claims))), letIn);
  provider.keys = [next.jwk];
  clock.advance(180_000);
  assert.match(said(await signed()), /^401 .*none of the provider's keys/);
});

test("Guarantee (sign-in): While the identity provider is unreachable, a token that can't be checked is neither accepted nor reported as invalid", async (t) => {
  const { provider, clock, signed, logged } = await arrive(t);
  assert.equal(said(await signed()), letIn);
  provider.isDown = true;
  clock.advance(180_000);
  provider.calls.length = 0;
  for (const answer of [await signed(), await signed()]) {
    assert.match(said(answer), /^503 The access token cannot be checked now. Acme sign-in answered with HTTP 502/);
    assert.equal(challengeOf(answer), undefined);
  }
  assert.deepEqual([provider.calls.length, logged.length], [1, 1]);
  provider.isDown = false;
  clock.advance(10_000);
  assert.equal(said(await signed()), letIn);
});

test("introspection is asked once in half a minute for a token, and twenty times a second at most", async (t) => {
  const { provider, clock, shown, claims, asked } = await arrive(t, () => ({ oauth: { introspect: true } }));
  provider.says = { ...claims, active: true, iss: undefined };
  assert.deepEqual((await Promise.all([shown("one"), shown("one")])).map(said), [letIn, letIn]);
  provider.says = { ...claims, active: false };
  assert.deepEqual([said(await shown("one")), asked("/introspect")], [letIn, 1]);
  clock.advance(30_000);
  assert.match(said(await shown("one")), /^401 .*was revoked/);
  provider.says = { ...claims, active: true, aud: "other" };
  assert.match(said(await shown("two")), /^401 .*another audience/);
  provider.says = { ...claims, active: "true" };
  assert.match(said(await shown("three")), /^503 /);
  provider.says = { ...claims, active: true };
  assert.equal(said(await shown("three")), letIn);
  clock.advance(1_000);
  provider.calls.length = 0;
  const answers = await Promise.all(Array.from({ length: 22 }, (_, index) => shown(`many-${index}`)));
  assert.deepEqual([asked("/introspect"), answers.filter((one) => said(one).startsWith("503")).length], [20, 2]);
});

test("settings that can never work are errors of the configuration", () => {
  assert.throws(() => configOf(`${plainText()}agents: { approvers: platform }\n`), /“identity” is missing. Add it/);
  const wrong = (oauth: object) => () => agentConfig({ baseUrl, issuer: "https://id.example.com", agents: { oauth } });
  assert.throws(wrong({ issuer: "https://id.example.org/a" }), /not at the host of identity.provider.issuer/);
  assert.throws(wrong({ scopes: { propose: "read" } }), /every agent that reads could propose/);
  assert.throws(wrong({ scopes: { read: 'a" b' } }), /agents.oauth.scopes.read/);
  assert.throws(wrong({ onlyListedClients: true }), /No client is listed/);
});

test("doctor says whether the provider can serve agents", async (t) => {
  const { now, provider, issuer } = await arrive(t);
  const found = async () =>
    (await checkAgentTokens({ ...now, secrets: { named: () => "hush" } })).map((one) => `${one.level}: ${one.saw}`);
  assert.deepEqual(await found(), [
    `ok: Checked with the keys of ${issuer}, for the audience ${resource}. To try one: countersign login ${baseUrl}`,
    "warn: The provider does not list PKCE with S256, so MCP clients may refuse to sign in there.",
    "warn: The provider does not list the scope propose.",
    "warn: countersign login has no client id, and clients cannot register themselves.",
  ]);
  provider.keys = [];
  assert.deepEqual(await found(), ["fail: Acme sign-in publishes no key that signs."]);
  now.config = agentConfig({ baseUrl, issuer, agents: { oauth: { introspect: true } } });
  provider.says = { active: false };
  assert.match((await found())[0] ?? "", /^ok: Checked by introspection/);
  provider.isDown = true;
  assert.deepEqual(await found(), ["fail: Acme sign-in answered with HTTP 502."]);
});
