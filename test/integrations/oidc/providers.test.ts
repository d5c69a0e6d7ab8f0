// Tests step-up with the token shapes of real providers, each sent only for the requests that produce it.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import type { StepUp } from "../../../src/core/policy/policy.ts";
import { accepted, newSecrets, type OidcHarness, openOidcHarness, redirectUri, refusal, visit } from "./visits.ts";

let bench: OidcHarness;
before(async () => {
  bench = await openOidcHarness();
});
after(async () => await bench.hostile.stop());

interface Asked {
  readonly maxAge: string | null;
  readonly acrValues: readonly string[];
  /** What the parameter `claims` asks of the ID token. */
  readonly claims: Readonly<Record<string, { readonly value?: string; readonly values?: readonly string[] }>>;
}

type Answer = (asked: Asked, authTime: number) => JsonObject;

/**
 * learn.microsoft.com/entra/identity-platform/optional-claims-reference, "v1.0 and v2.0 optional claims set" (`acrs`, `auth_time`) and
 * "v2.0-specific optional claims set" (`amr`). `acr_values` is not known there, and there is no `acr`.
 */
const entra: Answer = ({ claims }, auth_time) => {
  const { value, values = [value] } = claims.acrs ?? {};
  const satisfied = values.filter((one) => one === "c1" || one === "c2");
  return {
    ver: "2.0",
    tid: "aaaabbbb-0000-cccc-1111-dddd2222eeee",
    oid: "00aa00aa-bb11-cc22-dd33-44ee44ee44ee",
    preferred_username: "ana@contoso.com",
    auth_time,
    amr: ["pwd", "mfa"],
    ...(satisfied.length === 0 ? {} : { acrs: satisfied }),
  };
};

/** developer.okta.com/docs/guides/step-up-authentication, "Authentication flow using ACR values" and "Predefined parameter values". */
const okta: Answer = ({ acrValues }, auth_time) => {
  const acr = acrValues.find((one) => /^(urn:okta:loa:[12]fa:(any|pwd)|phrh?)$/.test(one));
  return { ver: 1, idp: "00o47ijbqfgnq5gj00g7", amr: ["pwd", "mfa"], auth_time, ...(acr ? { acr } : {}) };
};

/** developers.google.com/identity/siwg/security-bundle, "auth_time": on request only, and never by signing in again. */
const google: Answer = ({ claims }, auth_time) => ({
  azp: "countersign",
  hd: "example.com",
  email: "ana@example.com",
  email_verified: true,
  ...("auth_time" in claims ? { auth_time } : {}),
});

/** Keycloak's Server Administration Guide, "Creating a browser login flow with step-up mechanism": names of the realm's mapping. */
const keycloak: Answer = ({ acrValues }, auth_time) => ({
  typ: "ID",
  azp: "countersign",
  sid: "5c7dd2e5-7d1b-4f0c-9a0f-2a5b0d1c9c55",
  auth_time,
  acr: acrValues.find((one) => one === "silver" || one === "gold") ?? "0",
});

async function signedIn(answer: Answer, demands: Partial<StepUp>, ageSeconds = 0) {
  const stepUp: StepUp = { maxAgeMs: 300_000, acr: [], amr: [], ...demands };
  const secrets = newSecrets();
  const address = await bench.provider.begin(secrets, redirectUri, { stepUp });
  assert.ok(address instanceof URL);
  const { searchParams: sent } = address;
  const { id_token: claims = {} } = JSON.parse(sent.get("claims") ?? "{}") as { id_token?: Asked["claims"] };
  const asked = { maxAge: sent.get("max_age"), acrValues: (sent.get("acr_values") ?? "").split(" "), claims };
  const said = answer(asked, Math.floor(bench.clock.now() / 1000) - ageSeconds);
  bench.hostile.lie({
    claims: ({ auth_time: _, acr: __, amr: ___, ...honest }) => ({ ...honest, ...said }),
  });
  return await bench.provider.finish(await visit(address), secrets, redirectUri, { stepUp });
}

const met: readonly (readonly [string, Answer, Partial<StepUp>, string | null, readonly string[]])[] = [
  ["Entra ID by an authentication context", entra, { acr: ["c1"], amr: ["mfa"] }, "c1", ["pwd", "mfa"]],
  ["Entra ID by one of two contexts", entra, { acr: ["c7", "C2"] }, "C2", ["pwd", "mfa"]],
  ["Okta by acr_values", okta, { acr: ["urn:okta:loa:2fa:any"] }, "urn:okta:loa:2fa:any", ["pwd", "mfa"]],
  ["Google by the time of the sign-in alone", google, {}, null, []],
  ["Keycloak by a name of its realm's mapping", keycloak, { acr: ["gold"] }, "gold", []],
];

for (const [what, answer, demands, acr, amr] of met)
  test(`a fresh sign-in is met: ${what}`, async () => {
    const who = accepted(await signedIn(answer, demands));
    assert.deepEqual([who.acr, who.amr, who.authenticatedAt], [acr, amr, bench.clock.now()]);
  });

const unmet: readonly (readonly [string, Answer, Partial<StepUp>, number, RegExp])[] = [
  ["Entra ID without that context", entra, { acr: ["c3"] }, 0, /strength \(acr\) none, but "c3" is required/],
  ["Entra ID asked for a strength of another provider", entra, { acr: ["phr"] }, 0, /strength \(acr\) none/],
  ["Google long after the sign-in", google, {}, 3600, /is 60 minutes old, and the limit is 5 minutes/],
  ["Keycloak that reached another level", keycloak, { acr: ["platinum"] }, 0, /strength \(acr\) "0"/],
];

for (const [what, answer, demands, age, says] of unmet)
  test(`a fresh sign-in is not met: ${what}`, async () => {
    assert.match(refusal(await signedIn(answer, demands, age)).message, says);
  });
