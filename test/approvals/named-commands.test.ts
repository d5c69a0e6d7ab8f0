// Tests how freezes, simulations and the policy's checks see named commands.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findBlockingFreeze } from "../../src/approvals/freezes/manual-freezes.ts";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { buildSimulatedQuestion } from "../../src/cli/policy-question.ts";
import { verbNames } from "../../src/commands/index.ts";
import { policyFacts } from "../../src/config/load.ts";
import { checkout, configText, execQuestion, load } from "./exec-policy.ts";
import { makeMatch } from "./make.ts";

const more = `podCommands:
  - { name: flush, description: Flushes, workloads: "*:shop/*", command: [flush] }
  - { name: migrate, description: Migrates, workloads: "*:shop/*", command: [migrate], job: true }
  - { name: probe, description: Probes, workloads: "*:shop/*", command: [probe], image: busybox }
  - { name: rotate, description: Rotates, workloads: "*:shop/*", command: [rotate], container: vault }
`;
const rules = [
  '{ name: named, when: { verbs: exec, args: { name: "*" } }, allow: true }',
  "{ name: no-images, when: { verbs: exec, args: { image: busybox } }, deny: No. }",
  "{ name: no-vault, when: { verbs: exec, args: { container: vault } }, deny: No. }",
  "{ name: misspelt, when: { verbs: exec, args: { name: [rotate, flsuh] } }, allow: true }",
];
const config = load(configText(rules, { key: "podCommands: { free: true, images: busybox }", more }));

test("the freeze of a name also stops a free command at the last check before it is sent", () => {
  const match = makeMatch({ verbs: ["exec"], args: { name: ["migrate"] } });
  const window = { kind: "between", from: 0, until: Date.UTC(2100, 0) };
  const policy = { ...config.policy, freezes: [{ name: "schema", match, window, reason: "Not now." }] };
  const found = [{}, { name: "migrate" }, { name: "flush" }].map((args) =>
    findBlockingFreeze(policy, execQuestion(args)),
  );
  assert.deepEqual(
    found.map((freeze) => freeze?.name),
    ["schema", "schema", undefined],
  );
});

test("a simulation has the Job, the image and the container of the entry, and no values", () => {
  const given = { verb: "exec", who: { groups: [] }, places: [checkout], risks: [], dryRun: false, now: 0 };
  const ask = (name: string) => buildSimulatedQuestion(config, { ...given, args: { name, values: "a=b" } });
  const outcomes = ["Flush", "migrate", "probe", "rotate"].map((name) => {
    const { kind, code, rule } = decidePolicy(config.policy, ask(name));
    return rule || code || kind;
  });
  assert.deepEqual(outcomes, ["allow", "no-rule", "no-images", "no-vault"]);
  assert.deepEqual(ask("Flush").args, { name: "flush" });
});

test("a rule about a name that no command has gets a warning", () => {
  const problems = checkPolicy(policyFacts(config, verbNames)).filter(({ message }) => /named command/.test(message));
  assert.deepEqual(
    problems.map(({ actual, isWarning }) => [actual, isWarning]),
    [["flsuh", true]],
  );
});
