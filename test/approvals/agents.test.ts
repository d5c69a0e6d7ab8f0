// Tests how the agent configuration is read, validated and queried from the command line.

import assert from "node:assert/strict";
import { test } from "node:test";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { openRequest } from "../../src/approvals/lifecycle/open-request.ts";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { checkBreakGlass } from "../../src/approvals/policy/break-glass.ts";
import { neededCiConditions } from "../../src/approvals/policy/match-ci.ts";
import { mayEverUse } from "../../src/approvals/policy/may-ever.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { withParentVotes } from "../../src/approvals/policy/steps.ts";
import { findEligibleApprovers } from "../../src/approvals/quorum/eligible.ts";
import { formatNeed } from "../../src/approvals/quorum/format-need.ts";
import { eligibilityOf } from "../../src/approvals/quorum/voting-rights.ts";
import { recordedQuestion } from "../../src/approvals/simulate/recorded-question.ts";
import { PolicyReplayer } from "../../src/approvals/simulate/replay.ts";
import { verbNames } from "../../src/commands/index.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import type { Config } from "../../src/core/config/config.ts";
import { toPersonRef } from "../../src/core/person.ts";
import type { Decision, Policy, Question } from "../../src/core/policy/policy.ts";
import type { AuditRecord } from "../../src/core/records/audit.ts";
import type { ParentRun } from "../../src/core/records/request.ts";
import { runCli } from "../cli/capture.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import {
  codeOf,
  makeOpening,
  makePerson,
  makePlace,
  makePolicy,
  makeQuestion,
  makeRequirement,
  makeRule,
  ok,
  opened,
  start,
  votes,
} from "./make.ts";

const section = "agents: { approvers: leads, clients: [{ id: claude-code, title: Claude Code }] }";
const free = "{ name: free, allow: true }";
const textOf = (rules: readonly string[], more = section) => `
clusters: [{ name: prod, environment: production, impersonation: { user: { claim: sub, prefix: "oidc:" } } }]
channels: { approvals: "#approvals", audit: "#audit" }
audit: { checkpoints: /mnt/checkpoints }
identity:
  baseUrl: https://ops.example.com
  provider: { title: Acme, issuer: https://id.example.com, clientId: countersign }
  slack: { clientId: "1.2" }
groups: [{ name: leads, members: [U01, U02] }, { name: platform, members: [U03, U04, U05] }, { name: solo, members: [U06] }]
${more}
policy:
  defaults: { expiresIn: 3h }
  rules: [${rules.join(", ")}]
`;

function load(rules: readonly string[], more?: string): Config | string {
  const config = loadConfig(textOf(rules, more), "test", { ...verbNames, check: checkPolicy });
  return isConfigErrors(config) ? renderConfigErrors(config) : config;
}

function policyOf(rules: readonly string[], more?: string): Policy {
  const config = load(rules, more);
  return typeof config === "string" ? assert.fail(config) : config.policy;
}

function said(rules: readonly string[], more?: string): string {
  const config = load(rules, more);
  return typeof config === "string" ? `error: ${config}` : (config.warnings ?? []).join("\n");
}

const asked = (agent: string | null, more: Partial<Question> = {}) =>
  makeQuestion({ who: { userId: "U9", groups: [], assurance: "linked", ...(agent && { agent }) }, ...more });
const short = (decision: Decision) =>
  decision.kind === "approvals"
    ? formatNeed(decision.requirement.need)
    : decision.kind === "deny"
      ? decision.rule || decision.code
      : "allowed";
const twoOfPlatform = "approvals: { count: 2, from: platform }";

test("rules match any agent, named clients or people, in words and in CEL", () => {
  for (const [when, expected] of [
    ["agent: true", ["allowed", "no", "no"]],
    ["agent: claude-code", ["allowed", "no", "1 of leads"]],
    ['agent: [other, "claude-*"]', ["allowed", "no", "1 of leads"]],
    ["agent: false", ["no", "no", "no"]],
    ["if: who.agent", ["allowed", "no", "no"]],
    [`if: 'who.client == "cursor"'`, ["allowed", "1 of leads", "no"]],
  ] as const) {
    const policy = policyOf([free, `{ name: "no", when: { ${when} }, deny: Not so }`]);
    const decided = [null, "claude-code", "cursor"].map((agent) => short(decidePolicy(policy, asked(agent))));
    assert.deepEqual(decided, expected, when);
  }
});

test("the built-in rule has the policy's defaults, and a rule that replaces its person's adds to it", () => {
  const decision = decidePolicy(policyOf([free]), asked("cursor"));
  assert.ok(decision.kind === "approvals");
  assert.deepEqual([decision.rules, decision.requirement.expiresInMs], [["built-in:agents"], 3 * 3_600_000]);
  const lax = "{ name: lax, when: { agent: true }, approvals: { count: 1, from: leads }, replaces: two }";
  const replaced = decidePolicy(
    policyOf([`{ name: two, when: { actions: change }, ${twoOfPlatform} }`, lax]),
    asked("cursor"),
  );
  assert.match(short(replaced), /1 of leads.*2 of platform/);
  assert.match(replaced.because.find(({ rule }) => rule === "two")?.message ?? "", /^counts for the person/);
});

test("each step needs what it would need alone, and a run that was approved does not ask again for the built-in rule", () => {
  const policy = policyOf([free, `{ name: two, when: { verbs: rollback }, ${twoOfPlatform} }`]);
  const run = (...verbs: string[]) =>
    decidePolicy(
      policy,
      asked("cursor", { verb: "run runbook", steps: verbs.map((verb) => ({ ...makeQuestion({ verb }), step: verb })) }),
    );
  assert.equal(short(run("rollback")), "2 of platform");
  assert.match(short(run("rollback", "restart")), /2 of platform.*1 of leads/);
  assert.match(JSON.stringify(run("restart", "freeze")), /Step “freeze”: An agent can't use “freeze”/);
  const under = (count: number) => ({ met: makeRequirement(votes(count, "platform")) }) as ParentRun;
  assert.equal(withParentVotes(under(1), decidePolicy(policy, asked("cursor", { verb: "restart" }))).kind, "allow");
  assert.equal(withParentVotes(under(1), decidePolicy(policy, asked("cursor"))).kind, "approvals");
});

test("a denial of logs to agents is told although their person only lacks a rule, since diagnose goes by that", () => {
  const policy = policyOf([
    "{ name: looks, when: { verbs: diagnose }, allow: true }",
    "{ name: secret, when: { agent: true, verbs: logs }, deny: No }",
  ]);
  assert.equal(short(decidePolicy(policy, asked("cursor", { verb: "logs", verbKind: "read" }))), "secret");
  const ana = { ...makePerson("ana"), assurance: "linked" } as const;
  const denying = policyOf([free, "{ name: secret, when: { agent: true, verbs: logs }, deny: No }"]);
  const people = [ana, { ...ana, agent: { client: "cursor", title: "Cursor" } }];
  assert.deepEqual(
    people.map((one) => mayEverUse(denying, "logs", "read", one)),
    [true, false],
  );
});

test("the CI result that its person's rule needs is fetched for an agent", () => {
  const ci = { workflow: "acme/shop/ci.yml", is: "passed" } as const;
  assert.deepEqual(
    neededCiConditions(makePolicy([makeRule("green", { agent: false, ci }, { kind: "allow" })]), asked("cursor")),
    [ci],
  );
});

test("loading names what is wrong about agents, and warns of what has no effect", () => {
  const rule = (when: string, effect = "deny: No") => [free, `{ name: r, when: { ${when} }, ${effect} }`];
  assert.match(said([free], "agents: { approvers: lead }"), /^error: .*agents.approvers.*no group “lead”.*leads/s);
  assert.match(said([free], "agents: { approvers: solo }"), /^(?!error).*When U06 asks, nobody could/);
  assert.match(said(rule("agent: yes")), /^error: .*yes is a text in YAML 1.2. Write true/s);
  assert.match(said(rule("agent: Claude Code")), /no client id “Claude Code” in agents.clients.*claude-code/);
  assert.match(said(rule("agent: true"), ""), /never matches: without the section “agents”/);
  assert.match(said(rule("agent: false, verbs: delete")), /what stops a person stops their agent too/);
  assert.match(said(rule("agent: true, actions: change", "allow: true")), /This rule has no effect/);
  assert.match(said(rule("if: beneficiary.agent")), /^error: /);
  assert.equal(said(rule("if: who.agent")), "");
  const only = "{ name: some, when: { agent: true, verbs: restart }, allow: true }";
  assert.equal(
    said(["{ name: people, when: { agent: false }, allow: true }", only]),
    "",
    "it is what lets agents restart",
  );
});

test("Guarantee (agents): Break-glass never starts an agent's proposal", () => {
  const by = makePerson("asker", ["platform"]);
  const own = opened(makeRequirement(votes(1, "leads")), [makePerson("ben", ["leads"])]);
  const request = {
    ...own,
    state: "pending",
    requester: { ...own.requester, agent: { client: "c", title: "C" } },
  } as const;
  const { breakGlass } = policyOf(
    [free],
    `${section}\nbreakglass: { groups: platform, notifyChannels: "#x", review: { group: platform } }`,
  );
  const refused = checkBreakGlass(breakGlass, {
    request,
    by: { ...by, assurance: "linked-step-up" },
    question: makeQuestion(),
  });
  assert.match(`${refused?.message} ${refused?.hint}`, /an agent proposed, .* Type the command yourself/);
  const event = {
    kind: "break-glass",
    by,
    reason: "down",
    version: 1,
    digest: own.plan.digest,
    throughFreezes: false,
    startWithinMs: 1,
  } as const;
  const context = { now: start, eligibilities: new Map(), halted: false };
  assert.equal(codeOf(step(request, event, context)), "breakglass-forbidden");
  assert.equal(codeOf(step({ ...own, state: "pending" }, event, context)), "not refused");
});

test("a second account of the agent's person is that person, and can't approve", () => {
  const requester = { ...makePerson("asker", ["leads"]), agent: { client: "c", title: "C" } };
  const second = { ...makePerson("second", ["leads"]), alsoKnownAs: [requester.human] };
  const ben = makePerson("ben", ["leads"]);
  const { request } = ok(openRequest(makeOpening(makeRequirement(votes(1, "leads")), [second, ben], { requester })));
  const candidates = [second, ben].map((one) => ({ person: toPersonRef(one), ...eligibilityOf(one) }));
  assert.deepEqual(
    findEligibleApprovers(request, candidates).eligible.map(({ name }) => name),
    ["ben"],
  );
});

test("a replay asks as the agent that asked", () => {
  const replaying = new PolicyReplayer(
    policyOf([free, "{ name: r, when: { agent: true, namespaces: data }, deny: No }"]),
  );
  for (const namespace of ["shop", "data"]) {
    const question = recordedQuestion(asked("cursor", { places: [makePlace({ namespace })] }));
    replaying.take({ code: "request.created", details: { needs: "1 of leads", question } } as unknown as AuditRecord);
  }
  assert.deepEqual(
    replaying.result().differing.map(({ now }) => now),
    ["refused"],
  );
});

test("cases and policy why ask as an agent", async (t) => {
  const config = writeTemporaryFile(t, "countersign.yaml", textOf([free]));
  const given = "command: restart prod:shop/deployment/checkout";
  const cases = `cases:
  - { name: person, given: { ${given} }, expect: allow }
  - { name: agent, given: { ${given}, agent: cursor }, expect: { approvals: { need: 1 of leads, rules: "built-in:agents" } } }`;
  const tested = await runCli(["policy", "test", writeTemporaryFile(t, "cases.yaml", cases), "--config", config]);
  assert.match(tested.out + tested.err, /^All 2 cases are as expected/);
  const why = await runCli(["policy", "why", "restart", "--on", "prod:shop/", "--agent", "cursor", "--config", config]);
  assert.match(why.out, /^Needs 1 approval from leads: rule built-in:agents\.\n✓ built-in:agents asks for an approval/);
});
