// Tests `auth` in the configuration: where it may stand, what contradicts it, and that it needs approval.
import assert from "node:assert/strict";
import { test } from "node:test";
import { loadContext } from "../../../src/app/load-context.ts";
import { isConfigErrors, withPolicy } from "../../../src/config/load.ts";
import type { Config } from "../../../src/core/config/config.ts";
import { systems } from "../../../src/integrations/index.ts";
import { configuredServers } from "../../../src/integrations/system/open.ts";
import { isOverHttps } from "../../../src/integrations/system/over-nats.ts";
import { configWith, errorsOf } from "./open-server.ts";

const basic = "basic: { user: bot, passwordEnv: P }";
const oauth2 = (more: string) => `oauth2: { clientId: c, clientSecretEnv: S, ${more} }`;
const server = (keys: string, auth: string, section = "prometheus") =>
  `${section}:\n  - { ${keys.includes("url") ? "" : "url: https://a.example, "}${keys}\n      auth: { ${auth} } }`;
const scim = (keys: string, more = "") =>
  `access: { roles: [{ name: sre, title: SRE, on: idp }], targets: [{ name: idp, scim: { base: "https://a.example", claim: sub, groups: { sre: g1 }, ${keys} }, ${more} }] }`;
const pagerDuty = (keys: string) =>
  `onCall: { schedules: [{ name: web, pagerduty: { schedule: PI7DH85, people: {}, ${keys} } }] }`;

const wrong: readonly (readonly [string, RegExp])[] = [
  [server("tokenEnv: T,", basic), /c\.yaml:3: prometheus\[0\]\.auth\.basic: “tokenEnv” and “auth\.basic” both set/],
  [server("", "tokenFile: /t, google: {}"), /:3: .*“auth\.tokenFile” and “auth\.google” both/],
  [server("", `${basic}, headersEnv: { Authorization: A }`), /:3: .*“auth\.headersEnv\.Authorization” both/],
  [server("", "headers: { Authorization: x }"), /:3: .*Its value is a secret/],
  [server("", "headers: { Host: x }"), /:3: .*sets this header itself/],
  [server("", 'headers: { "X Y": x }'), /:3: .*no header name/],
  [server("", 'headers: { X-A: "a\\nb" }'), /:3: .*X-A/],
  [server("", "headers: { X-A: a }, headersEnv: { x-a: A }"), /:3: .*written twice/],
  [server("tenant: a,", "headers: { X-Scope-OrgID: b }", "alertmanager"), /:3: .*both name the tenant/],
  [server("", oauth2('tokenUrl: "http://id.example"')), /:3: .*tokenUrl: Write https/],
  [server("", oauth2('tokenUrl: "https://id.example", params: { scope: x }')), /:3: .*params\.scope/],
  [
    server("url: http://a, allowPrivateNetwork: true,", "clientCertificate: { certFile: c, keyFile: k }"),
    /:3: .*needs TLS/,
  ],
  [server("url: tls://a:4222,", basic, "operators"), /:3: .*auth/],
  [scim("tokenEnv: T", `auth: { ${basic} }`), /:1: .*“scim\.tokenEnv” and “auth\.basic” both/],
  [scim("", "auth: { headers: { X-A: a } }"), /:1: .*“tokenEnv” is missing/],
  [pagerDuty(""), /:1: .*“tokenEnv” is missing/],
];

for (const [text, says] of wrong)
  test(`it is named with its line: ${says.source}`, () => assert.match(errorsOf(text), says));

const serversIn = (config: Config) => systems.flatMap((system) => configuredServers(system, config));

test("trackers, access targets, PagerDuty and calendars take it too", () => {
  const auth = "auth: { tokenFile: /token }";
  for (const text of [
    `${scim("", auth)}\nidentity: { baseUrl: "https://ops.example", provider: { title: IdP, issuer: "https://id.example", clientId: c }, slack: { clientId: "1.2" } }`,
    pagerDuty(auth),
    `onCall: { schedules: [{ name: web, ical: { url: "https://a.example/a.ics", people: {}, ${auth} } }] }`,
    `incidents: { tracker: { kind: github, url: "https://a.example", project: a/b, ${auth} } }`,
  ]) {
    const config = configWith(text);
    assert.deepEqual(serversIn(config)[0]?.auth, { tokenFile: "/token" }, text);
    assert.match(JSON.stringify(config.policySource), /tokenFile/, "it needs approval");
  }
});

test("every system over HTTP with a section of its own has it", () => {
  const overHttp = systems.filter(isOverHttps).map(({ name }) => name);
  const sections = (loadContext.sections ?? []).filter(({ name }) => overHttp.includes(name));
  assert.ok(sections.length > 10);
  for (const { name, setting } of sections) assert.ok(setting.items?.properties?.auth, name);
});

test("Guarantee (secrets): No file and no cloud token is sent to an outside system until its auth and its address are approved", () => {
  const file = (url: string, auth: string) => configWith(`prometheus: [{ url: "${url}", ${auth} }]`);
  const inForce = (edited: Config, accepted: Config) => {
    const config = withPolicy(edited, accepted.policySource, loadContext);
    assert.ok(!isConfigErrors(config));
    return serversIn(config).map(({ url, auth }) => [url, auth?.tokenFile]);
  };
  const [plain, approved] = [file("https://a.example", ""), file("https://a.example", "auth: { tokenFile: /a }")];
  assert.deepEqual(inForce(approved, plain), [["https://a.example", undefined]]);
  for (const edited of [
    file("https://b.example", "auth: { tokenFile: /a }"),
    file("https://a.example", "auth: { tokenFile: /b }"),
    file("https://b.example", ""),
  ])
    assert.deepEqual(inForce(edited, approved), [["https://a.example", "/a"]]);
});
