// Tests the impersonation mapping: it is read as written, and names reserved for clusters or approvals are refused.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";

function load(impersonation: string) {
  const text = `clusters:
  - name: prod
    environment: production
    impersonation: ${impersonation}
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /x }
policy: { rules: [{ name: all, allow: true }] }
`;
  const config = loadConfig(text, "c.yaml", { verbs: ["get"], check: checkPolicy });
  return isConfigErrors(config) ? renderConfigErrors(config) : config.clusters[0]?.impersonation;
}

test("the mapping is read as it is written", () => {
  assert.deepEqual(
    load(
      `{ user: { claim: email, prefix: "oidc:" }, groups: { from: idp, prefix: "", only: [a, "b-*"] }, uid: sub, extra: { acme.dev/team: team }, unlinked: { user: guest, groups: guests } }`,
    ),
    {
      user: { claim: "email", prefix: "oidc:" },
      groups: { from: "idp", prefix: "", only: ["a", "b-*"] },
      uidClaim: "sub",
      extra: { "acme.dev/team": "team" },
      unlinked: { user: "guest", groups: ["guests"] },
    },
  );
  const min = { user: { claim: "sub", prefix: "x:" }, groups: null, uidClaim: null, extra: {}, unlinked: null };
  assert.deepEqual(load(`{ user: { claim: sub, prefix: "x:" } }`), { ...min, lacksSignIn: true });
});

const wrong: readonly (readonly [string, RegExp])[] = [
  [`{ user: { claim: email, prefix: "system:" } }`, /c\.yaml:4: .*“system:” is reserved/],
  [
    `{ user: { claim: email, prefix: "" }, groups: { from: idp, prefix: "countersign:approved:" } }`,
    /names with countersign:approved: to approvals/,
  ],
  [
    `{ user: { claim: email, prefix: "" }, unlinked: { user: guest, groups: [a, "system:masters"] } }`,
    /“system:masters” is reserved/,
  ],
  [`{ user: { claim: email, prefix: "" }, unlinked: { user: "system:admin" } }`, /“system:admin” is reserved/],
  [`{ user: { claim: email, prefix: "" }, extra: { "Team One": team } }`, /“Team One” cannot be an extra key/],
  [
    `{ user: { claim: email, prefix: "" }, extra: { countersign.dev/request: team } }`,
    /countersign\.dev\/request is reserved/,
  ],
  [`{ user: { claim: email } }`, /“prefix” is missing/],
  [`{ groups: { from: idp, prefix: "" } }`, /“user” is missing/],
  [`{ user: { claim: email, prefix: "a b" } }`, /does not have the right form/],
];

for (const [text, says] of wrong) test(`${text} is refused`, () => assert.match(String(load(text)), says));

test("once people sign in, no cluster may be left in which all of them are the bot", () => {
  const mapped = 'impersonation: { user: { claim: sub, prefix: "" } }';
  const text = `clusters: [{ name: a, environment: e, ${mapped} }, { name: b, environment: e }]
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /x }
policy: { rules: [{ name: all, allow: true }] }
`;
  const signIn = `identity:
  baseUrl: https://ops.example.com
  provider: { title: IdP, issuer: "https://id.example.com", clientId: c }
  slack: { clientId: "1.2" }
`;
  const errorsOf = (all: string) => {
    const config = loadConfig(all, "c.yaml", { verbs: ["get"], check: checkPolicy });
    return isConfigErrors(config) ? renderConfigErrors(config) : "";
  };
  assert.equal(errorsOf(text), "");
  assert.match(errorsOf(text + signIn), /^c\.yaml:1: clusters\[1\]: Cluster “b” has no “impersonation”[^\n]*$/);
});
