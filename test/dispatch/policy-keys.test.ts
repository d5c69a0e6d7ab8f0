// Tests the policy's keys about passkeys as they are written, and that no new policy locks everybody out by them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { runCase } from "../../src/approvals/simulate/policy-cases.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import type { Config } from "../../src/core/config/config.ts";
import { asGroupName } from "../../src/core/ids.ts";
import { type Link, type Person, toPersonRef } from "../../src/core/person.ts";
import type { Requirement } from "../../src/core/policy/policy.ts";
import { refuse } from "../../src/core/refusal.ts";
import { checkKeysForPolicy } from "../../src/dispatch/decide/policy-keys.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { makePerson, makeQuestion, start } from "../approvals/make.ts";

const origin = "https://ops.example.test";

function load(approvals: string, web = `web: { baseUrl: "${origin}" }`, when = "{}"): Config | string {
  const text = [
    "clusters: [{ name: prod, environment: production }]",
    'channels: { approvals: "#a", audit: "#b" }',
    "audit: { checkpoints: /x }",
    web,
    "groups:",
    "  - { name: platform, members: [U001, U002, U003] }",
    '  - { name: sre, slackUserGroup: "@sre" }',
    "policy:",
    "  rules:",
    `    - { name: one, when: ${when}, approvals: { ${approvals} } }`,
  ].join("\n");
  const config = loadConfig(text, "c.yaml", { verbs: ["restart", "policy apply"], check: checkPolicy });
  return isConfigErrors(config) ? renderConfigErrors(config) : config;
}

function valid(...given: Parameters<typeof load>): Config {
  const config = load(...given);
  return typeof config === "string" ? assert.fail(config) : config;
}

test("a rule about passkeys that can't work is an error", () => {
  const signIn = "count: 1, stepUp: { maxAge: 5m }";
  assert.match(String(load("count: 1, passkey: true", "")), /Add the section “web”, or remove “passkey”/);
  assert.match(String(load(`${signIn}, passkeyMeetsStepUp: true`, "")), /Add the section “web”/);
  assert.match(String(load(`${signIn}, passkey: true`)), /never by both/);
  assert.match(String(load("count: 1, passkeyMeetsStepUp: true")), /demands no fresh sign-in/);
  valid(`${signIn}, passkey: true, passkeyMeetsStepUp: true`);
});

test("false is the same as nothing, and a policy test can expect the keys", () => {
  const { rules } = valid("count: 1, passkey: false, passkeyMeetsStepUp: false", "").policy;
  assert.deepEqual(rules, valid("count: 1", "").policy.rules);

  const { policy } = valid("count: 1, passkey: true");
  const expected = { kind: "approvals", passkey: false, passkeyMeetsStepUp: true } as const;
  assert.deepEqual(
    runCase(policy, makeQuestion(), expected).differs.map((line) => line.split(":")[0]),
    ["passkey", "passkeyMeetsStepUp"],
  );
});

const key = (owner: Person, more: object = {}) => ({ owner, origin, removedAt: null, ...more });
const [one, two, outsider, gone] = [makePerson("U001"), makePerson("U002"), makePerson("U009"), makePerson("U003")];

async function isRefused(proposed: Config, ...keys: readonly ReturnType<typeof key>[]): Promise<boolean> {
  const person = async (userId: string) =>
    keys.find(({ owner }) => owner !== gone && owner.account.userId === userId)?.owner ??
    refuse("not-a-member", "", "");
  const all = async () => keys.map((stored) => ({ ...stored, owner: toPersonRef(stored.owner) }));
  const { policy } = valid("count: 1");
  const deps = { store: { passkeys: { all } }, people: { person }, clock: { now: () => start }, policy: () => policy };
  return (await checkKeysForPolicy(deps as unknown as Deps, proposed)) !== null;
}

test("Guarantee (policy): a new policy is refused if too few people have the keys that it demands for changing it", async () => {
  const demanding = valid("count: 2, from: platform, passkey: true", undefined, "{ verbs: policy apply }");

  assert.equal(await isRefused(demanding, key(one), key(two)), false);
  const useless = [key(one), key(outsider), key(gone), key(two, { removedAt: 1 }), key(two, { origin: "https://old" })];
  for (const second of useless) assert.equal(await isRefused(demanding, key(one), second), true);
});

test("the requester's key does not count, and keys for other verbs are not asked for", async () => {
  const onlyOneAsks = valid("count: 1, passkey: true", undefined, "{ verbs: policy apply, subjects: [U001] }");
  assert.equal(await isRefused(onlyOneAsks, key(one)), true);
  assert.equal(await isRefused(onlyOneAsks, key(two)), false);
  assert.equal(await isRefused(valid("count: 1, passkey: true", undefined, "{ verbs: restart }")), false);
});

test("a key counts for a group that its owner is in by Slack's user group or by the provider", async () => {
  const bySlack = valid("count: 1, from: sre, passkey: true", undefined, "{ verbs: policy apply, groups: sre }");
  const sre = [asGroupName("sre")];
  assert.equal(await isRefused(bySlack, key(outsider)), true);
  assert.equal(await isRefused(bySlack, key({ ...outsider, groups: sre, weakGroups: sre })), false);

  const groups = bySlack.policy.groups.map((group) => ({ ...group, slackUserGroup: null, idpGroups: [group.name] }));
  const byProvider = { ...bySlack, policy: { ...bySlack.policy, groups } };
  const link = { groups: ["sre"], seenAt: 0 } as unknown as Link;
  assert.equal(await isRefused(byProvider, key(outsider)), true);
  assert.equal(await isRefused(byProvider, key({ ...outsider, link })), false);
});

test("one person who may meet several rules does not count both with a passkey and with a sign-in", async () => {
  const config = valid(
    "count: 2, from: platform, passkey: true",
    undefined,
    "{ verbs: policy apply, groups: platform }",
  );
  const [rule] = config.policy.rules;
  assert.ok(rule?.effect.kind === "approvals");
  const signed = { ...rule.effect.requirement, onePersonMeets: "several-rules" } as const;
  const { passkey: _, ...unsigned } = signed;
  const identity = { provider: { issuer: "https://id.example.test" } } as Config["identity"];

  const refuses = (second: Partial<Requirement>): Promise<boolean> => {
    const rules = [signed, { ...unsigned, ...second }].map((requirement, at) => ({
      ...rule,
      name: `rule-${at}`,
      effect: { kind: "approvals", requirement } as const,
    }));
    return isRefused({ ...config, identity, policy: { ...config.policy, rules } }, key(one), key(two));
  };

  const stepUp = { maxAgeMs: 300_000, acr: [], amr: [] };
  assert.equal(await refuses({ stepUp }), true);
  assert.equal(await refuses({ stepUp, passkeyMeetsStepUp: true }), false);
  assert.equal(await refuses({ stepUp, need: { kind: "votes", count: 1, groups: [] } }), false);
  assert.equal(await refuses({}), false);
});
