// Tests what loading a configuration with sign-in says about Slack's user groups and about renewal.
import assert from "node:assert/strict";
import { test } from "node:test";
import { loadContext } from "../../src/app/load-context.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";

function load({ rule = "when: { actions: read }, allow: true", identity = "", more = "" }) {
  const text = `clusters: [{ name: prod, environment: production, impersonation: { user: { claim: email, prefix: "oidc:" } } }]
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /x }
groups:
  - { name: sre, slackUserGroup: "@sre" }
  - { name: around-sre, groups: sre }
  - { name: both, slackUserGroup: "@both", idpGroups: both }
  - { name: leads, members: [U004, U005] }
identity:
  baseUrl: https://ops.example.com
  provider: { title: Acme, issuer: "https://id.example.com", clientId: countersign, groupsClaim: groups }
  slack: { clientId: "1.2" }
  ${identity}
policy:
  rules:
    - { name: it, ${rule} }
${more}`;
  return loadConfig(text, "c.yaml", loadContext);
}

function warningsOf(parts: Parameters<typeof load>[0]): string {
  const config = load(parts);
  return isConfigErrors(config) ? assert.fail(renderConfigErrors(config)) : (config.warnings ?? []).join("\n");
}

test("a rule that a Slack user group can't use loads, with a warning", () => {
  const unusable = /it allows nothing to (around-)?sre, which has only a Slack user group/;
  const allowing = (when: string) => warningsOf({ rule: `when: { verbs: grant, ${when} }, allow: true` });
  for (const when of ["groups: sre", "groups: around-sre", "beneficiary: { groups: sre, assurance: linked }"])
    assert.match(allowing(when), unusable, when);
  for (const when of ["groups: both", "groups: sre, assurance: directory", "beneficiary: { groups: sre }"])
    assert.doesNotMatch(allowing(when), /Slack user group/, when);
  const breakGlass =
    "breakglass: { groups: sre, assurance: linked, when: { verbs: rollback }, notifyChannels: '#a', review: { group: leads, count: 1 } }";
  assert.match(warningsOf({ more: breakGlass }), unusable);
});

test("so does a rule that requires the requester's sign-in, and that a Slack user group can approve", () => {
  const asking = (approvals: string) =>
    warningsOf({ rule: `when: { actions: change }, approvals: { count: 1, ${approvals} }` });
  for (const approvals of ["from: sre", "from: around-sre", "from: both"])
    assert.match(asking(approvals), /Whoever Slack's admins add to the user group of \S+ can approve this/, approvals);
  for (const approvals of ["from: leads", "from: sre, assurance: directory", "from: both, assurance: linked"])
    assert.doesNotMatch(asking(approvals), /Slack's admins/, approvals);
});

test("renewal is off by default, and must last longer than the groups do by themselves", () => {
  const renewFor = (identity: string) => {
    const config = load({ identity });
    return isConfigErrors(config) ? renderConfigErrors(config) : config.identity?.renewGroupsForMs;
  };
  assert.deepEqual([renewFor(""), renewFor("renewGroupsFor: 30d")], [undefined, 30 * 86_400_000]);
  assert.match(
    String(renewFor("renewGroupsFor: 8h")),
    /c\.yaml:13: identity\.renewGroupsFor: Groups last 12h without renewal/,
  );
});
