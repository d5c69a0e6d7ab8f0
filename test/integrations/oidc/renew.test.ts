// Tests refresh tokens against the certified provider, and against one that answers badly.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { openProvider } from "../../../src/integrations/oidc/provider.ts";
import { type GivenSettings, validateSettings } from "../../../src/integrations/oidc/settings.ts";
import { startCertifiedProvider } from "../../support/certified-provider.ts";
import { openPlainBrowser } from "../../support/plain-browser.ts";
import { json, type Lie } from "./hostile-provider.ts";
import { accepted, newSecrets, openOidcHarness, redirectUri, signIn } from "./visits.ts";

async function signedInAtCertified(t: TestContext, claimsInIdToken: boolean) {
  const person = { subject: "ana", name: "Ana", email: "ana@example.com", groups: ["platform", "dba"] };
  const client = { clientSecret: "hush", algorithm: "ES256" } as const;
  const options = { ...client, redirectUris: [redirectUri], claimsInIdToken, person, refreshes: true } as const;
  const { issuer, clientId, ca, stop } = await startCertifiedProvider(options);
  t.after(stop);
  const wanted = { scopes: ["email", "groups"], groupsClaim: "groups", claims: ["email"] };
  const settings = validateSettings({
    ...client,
    ...wanted,
    issuer,
    clientId,
    ca,
    title: "Acme",
    asksUserinfo: !claimsInIdToken,
  });
  const provider = openProvider(settings, systemClock);
  const secrets = newSecrets();
  const address = await provider.begin(secrets, redirectUri, { offline: true });
  assert.ok(address instanceof URL);
  const { url } = await openPlainBrowser({ stopAt: [redirectUri], ca }).open(address);
  const proven = accepted(await provider.finish(url, secrets, redirectUri, { offline: true }));
  return { provider, person, proven, token: proven.refreshToken ?? assert.fail("no refresh token") };
}

for (const claimsInIdToken of [true, false])
  test(`oidc-provider: a renewal finds a removed group ${claimsInIdToken ? "in the ID token" : "at userinfo"}, until the token is revoked`, async (t) => {
    const { provider, person, proven, token } = await signedInAtCertified(t, claimsInIdToken);
    person.groups = ["platform"];
    const { refreshToken, ...first } = await provider.renew(token, proven);
    assert.deepEqual(first, { kind: "renewed", claims: { email: "ana@example.com" }, groups: ["platform"] });
    assert.notEqual(refreshToken, token);
    const second = await provider.renew(refreshToken, proven);
    assert.equal(second.kind, "renewed");
    assert.equal(await provider.revoke(second.refreshToken), true);
    assert.deepEqual(await provider.renew(second.refreshToken, proven), {
      kind: "refused",
      message: "Acme no longer accepts the sign-in (invalid_grant).",
      refreshToken: second.refreshToken,
    });
  });

const known = { subject: "ana", claims: {}, groups: ["platform"] };
const [old, next] = ["the-old-refresh-token", "the-next-refresh-token"];
const without = (name: string) => (object: object) => ({ ...object, [name]: undefined });
const answering = (path: string, status: number, body = {}): Lie => ({
  answer: { [path]: (response) => json(response, status, body) },
});

test("Guarantee (sign-in): A renewal gives groups only from a complete and verified answer about the same subject", async (t) => {
  const userinfo = { asksUserinfo: true };
  const cases: readonly (readonly [Lie, string, RegExp, string, Partial<GivenSettings>?])[] = [
    [{ claims: (claims) => ({ ...claims, sub: "ben" }) }, "refused", /another "sub"/, next],
    [{ userinfo: (body) => ({ ...body, sub: "ben" }) }, "refused", /another "sub"/, next, userinfo],
    [{ claims: without("groups") }, "refused", /left out the claim "groups"/, next],
    [{ claims: (claims) => ({ ...claims, groups: [7] }) }, "refused", /not a list of groups/, next],
    [{ token: without("id_token") }, "refused", /without an ID token/, next],
    [answering("/token", 400, { error: "invalid_grant", error_description: old }), "refused", /invalid_grant/, old],
    [{ sign: () => "AAAA" }, "failed", /signature is wrong/, next],
    [{ claims: (claims) => ({ ...claims, aud: "other" }) }, "failed", /"aud"/, next],
    [{ claims: (claims) => ({ ...claims, iat: 1 }) }, "failed", /too long ago/, next],
    [answering("/token", 401, { error: "invalid_client" }), "failed", /client id or secret/, old],
    [answering("/token", 503), "failed", /HTTP 503/, old],
    [{ answer: { "/token": () => undefined } }, "failed", /in time|did not answer/, old, { callMs: 300 }],
    [answering("/.well-known/openid-configuration", 503), "failed", /HTTP 503/, old],
    // The old token is used up by now, so the new one must not be lost.
    [answering("/keys", 503), "failed", /HTTP 503/, next],
    [answering("/userinfo", 503), "failed", /HTTP 503/, next, userinfo],
  ];
  for (const [lie, kind, says, token, settings] of cases) {
    const { hostile, provider } = await openOidcHarness({ algorithm: "ES256", ...settings });
    t.after(() => hostile.stop());
    hostile.lie(lie);
    const answer = await provider.renew(old, known);
    assert.deepEqual([answer.kind, answer.refreshToken], [kind, token], String(says));
    assert.match("message" in answer ? answer.message : "", says);
    assert.doesNotMatch("message" in answer ? answer.message : "", /refresh-token|eyJ/);
  }
});

test("a token that is not replaced is used again, and userinfo can stand in for the ID token", async (t) => {
  const { hostile, provider } = await openOidcHarness({ algorithm: "ES256", asksUserinfo: true });
  t.after(() => hostile.stop());
  hostile.lie({ token: (body) => without("id_token")(without("refresh_token")(body)) });
  const renewed = { kind: "renewed", claims: {}, groups: ["platform", "security"], refreshToken: old };
  assert.deepEqual(await provider.renew(old, known), renewed);
  assert.equal(await provider.revoke(old), false, "it has no such endpoint");
});

test("offline_access is asked for only on demand and where it is offered; a token that nobody asked for is dropped", async (t) => {
  const asked = async (scopes_supported: readonly string[], offline: boolean) => {
    const { hostile, provider } = await openOidcHarness({ algorithm: "ES256" });
    t.after(() => hostile.stop());
    hostile.lie({ discovery: (document) => ({ ...document, scopes_supported }) });
    const demands = offline ? ({ offline } as const) : {};
    const { searchParams } = (await provider.begin(newSecrets(), redirectUri, demands)) as URL;
    return [
      searchParams.get("scope"),
      searchParams.get("prompt"),
      accepted(await signIn(provider, demands)).refreshToken,
    ];
  };
  assert.deepEqual(await asked(["openid", "offline_access"], true), ["openid profile offline_access", "consent", next]);
  assert.deepEqual(await asked(["openid"], true), ["openid profile", null, next]);
  assert.deepEqual(await asked(["openid", "offline_access"], false), ["openid profile", null, undefined]);
});
