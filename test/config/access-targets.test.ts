// Tests that access targets other than Kubernetes are validated at load, with each error at its line.

import assert from "node:assert/strict";
import { test } from "node:test";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import { sections } from "../../src/integrations/index.ts";

const signIn = `identity:
  baseUrl: https://ops.example
  provider: { title: Example, issuer: "https://idp.example", clientId: x, claims: [email] }
  slack: { clientId: "1.2" }
`;

function load(access: string, identity = signIn) {
  const text = `clusters: [{ name: prod, environment: production, impersonation: { user: { claim: email, prefix: "x:" } } }]
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /x }
policy: { rules: [{ name: all, allow: true }] }
access:
${access}
${identity}`;
  return loadConfig(text, "c.yaml", { verbs: [], check: checkPolicy, sections });
}

function errors(access: string, identity = signIn): string {
  const config = load(access, identity);
  return isConfigErrors(config) ? renderConfigErrors(config) : "none";
}

const github = (more: string, teams = "{ review: shop-reviewers }") =>
  `  targets:\n    - name: github\n      github: { organization: acme, ${more}teams: ${teams} }`;
const usual = github("tokenEnv: GITHUB_TOKEN, claim: github_id, ");
const role = (more = "", name = "review") =>
  `  roles:\n    - { name: ${name}, title: Review, on: github${more === "" ? "" : `, ${more}`} }\n`;

test("a role of another system is a membership of what the target says that it is there; its claim is kept with the link", () => {
  const config = load(`${role()}${usual}`);
  assert.ok(!isConfigErrors(config), JSON.stringify(config));
  const [review] = config.access.roles;
  assert.deepEqual(review?.bound, { kind: "membership", target: "github", name: "shop-reviewers" });
  assert.deepEqual(review?.credentials, ["membership"]);
  assert.deepEqual(config.access.targets, [
    {
      kind: "github",
      name: "github",
      title: "github",
      privateAddresses: false,
      caFile: null,
      organization: "acme",
      tokenEnv: "GITHUB_TOKEN",
      claim: "github_id",
      api: "https://api.github.com",
      roles: new Map([["review", "shop-reviewers"]]),
    },
  ]);
  assert.deepEqual(config.identity?.provider.claims, ["email", "email_verified", "github_id"]);
});

test("the values of a use case are part of what is approved: other values are another name", () => {
  const named = (path: string) => {
    const config = load(
      `  roles: [{ name: sales, title: Sales, on: data }]
  targets:
    - name: data
      dataos: { base: "https://acme.dataos.app", tokenEnv: T, claim: sub, useCases: { sales: { id: read, values: { p: ["${path}"] } } } }`,
    );
    assert.ok(!isConfigErrors(config), JSON.stringify(config));
    const bound = config.access.roles[0]?.bound;
    return bound?.name ?? "";
  };
  assert.match(named("dataos://sales"), /^read#[0-9a-f]{12}$/);
  assert.equal(named("dataos://sales"), named("dataos://sales"));
  assert.notEqual(named("dataos://sales"), named("dataos://"));
});

const scim = (settings: string) =>
  `  roles: [{ name: review, title: R, on: idp }]\n  targets:\n    - name: idp\n      scim: ${settings}`;

const wrong: readonly (readonly [string, RegExp, string?])[] = [
  [`${role()}`, /c\.yaml:7: access\.roles\[0\]\.on: There is no system “github”; there is kubernetes/],
  [`${role().replace("on: github", "on: gitub")}${usual}`, /no system “gitub”; did you mean “github”/],
  [`${role("", "merge")}${usual}`, /roles\[0\]\.name: Target “github” does not list the role “merge”; /],
  [usual, /teams\.review: access\.roles has no role “review” with on: github; there is none/],
  [
    `${role()}${github("tokenEnv: T, claim: c, ", "{ review: a, reviw: b }")}`,
    /c\.yaml:10: .*no role “reviw” with on: github; did you mean “review”/,
  ],
  [
    `  roles: [{ name: a, title: A, on: github }, { name: b, title: B, on: github }]\n${github("tokenEnv: T, claim: c, ", "{ a: same, b: same }")}`,
    /teams\.b: “same” already belongs to the role “a”/,
  ],
  [`${role()}${github("tokenEnv: T, claim: c, ", "{}")}`, /Target “github” has no roles; write at least one/],
  [`${role()}${github("claim: github_id, ")}`, /c\.yaml:10: access\.targets\[0\]\.github: “tokenEnv” is missing/],
  [`${role()}${github("tokenEnv: T, ")}`, /“claim” is missing/],
  [
    `${role()}${github("tokenEnv: ghp_secret, claim: c, ")}`,
    /tokenEnv: .*does not have the right form; .*GITHUB_TOKEN/,
  ],
  [`${role()}${github('tokenEnv: T, claim: c, api: "http://ghe", ')}`, /“?"http:\/\/ghe" does not have the right form/],
  [
    `${role()}${github('tokenEnv: T, claim: c, api: "https://u:p@ghe", ')}`,
    /does not have the right form; .*https:\/\/github\.example\.com/,
  ],
  [
    `${role()}${github("tokenEnv: T, claim: email, ")}`,
    /github\.claim: “email” can pass to another person\. Name a claim/,
  ],
  [
    `${role()}  targets:\n    - { name: github }`,
    /Target “github” needs exactly one of scim, github, dataos; it has none/,
  ],
  [
    `${role()}${usual}\n      scim: { base: "https://i", tokenEnv: T, claim: sub, groups: { review: g } }`,
    /has scim and github/,
  ],
  [
    `${role()}${usual}\n${usual.replace("  targets:\n", "")}`,
    /targets\[1\]\.name: There are two targets named “github”/,
  ],
  [`${role()}${usual.replace("name: github", "name: kubernetes")}`, /“kubernetes” means the clusters/],
  [
    `${role("clusterRole: view")}${usual}`,
    /roles\[0\]\.clusterRole: “clusterRole” is only for roles of clusters; this role is on github/,
  ],
  [`${role("credential: token")}${usual}`, /“credential” is only for roles of clusters/],
  [`${role("maxFor: 5s")}${usual}`, /needs a maxFor of at least one minute/],
  [
    scim('{ base: "https://i", tokenEnv: T, claim: sub, userAttribute: userName, groups: { review: g } }'),
    /"userName" is not possible here; there is id, externalId|did you mean/,
  ],
  [
    scim('{ base: "https://i", tokenEnv: T, claim: sub, groups: { review: "a/../b" } }'),
    /groups\.review: .*does not have the right form/,
  ],
  [`${role()}${usual}`, /access\.targets: People are known in other systems by their sign-in/, ""],
];

test("what could never be given, found or ended is refused with its line and why", () => {
  for (const [access, says, identity] of wrong) assert.match(errors(access, identity), says, access);
});

test("the claim of a DataOS server is kept with the link too, and must be a permanent one", () => {
  const server = (claim: string) => `${role()}${usual}\ndataos: [{ url: "https://acme.dataos.app", claim: ${claim} }]`;
  const config = load(server("dataos_id"));
  assert.ok(!isConfigErrors(config) && config.identity?.provider.claims.includes("dataos_id"));
  assert.match(errors(server("email")), /dataos\[0\]\.claim: “email” can pass to another person/);
});
