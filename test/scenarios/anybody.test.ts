// Tests with the whole bot who approves where a rule names no group: the members of all groups, or the whole workspace.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { readConfig } from "../../src/cli/settings.ts";
import { sendCommand } from "../support/chat.ts";
import { ask, errorsOf, until } from "../support/scenario-steps.ts";
import { withPolicy } from "../support/shared-test-env.ts";
import { ana, ben, chloe, dev, finn, startTestEnv, type TestEnv, withStore } from "../support/test-env.ts";

const workspace = ", from: anybody in the workspace";
const team = `groups:\n  - { name: team, members: [${ana}, ${ben}, ${chloe}] }\n`;

const configWith = (groups: string, count: number, from = "") => {
  const policy = `policy:
  rules:
    - { name: reads, when: { actions: [read, own] }, allow: true }
    - { name: changes, when: { actions: change }, approvals: { count: ${count}${from} } }
`;
  return (text: string): string => {
    const kept = withPolicy(policy)(text).match(
      /^(?:dataDirectory|clusters|channels|audit|http|operations|policy):.*\n(?: .*\n)*/gm,
    );
    return `${kept?.join("")}${groups}`;
  };
};

/** Leaves the file and the store as a release did, in which approvals without `from` counted anybody. */
async function leaveOutFrom(testEnv: TestEnv): Promise<void> {
  await testEnv.stopBot();
  writeFileSync(testEnv.configFile, readFileSync(testEnv.configFile, "utf8").replace(workspace, ""));
  const { policy, policySource } = readConfig(testEnv.configFile);
  const stored = { digest: policy.digest, source: policySource, at: 1 };
  await withStore(testEnv.directory, (store) => store.transact((tx) => tx.settings.set("policy", stored)));
}

test("where the whole workspace is spelled out, the card says so, and somebody of no group approves", async (t) => {
  const testEnv = await startTestEnv(t, { config: configWith(team, 1, workspace) });
  await testEnv.startBot();
  const card = await ask(testEnv, "scale shop/payments 5", "payments");
  await until(testEnv, card, "1 approval from anybody (everybody but the requester can approve");
  await testEnv.vote(dev, card, "approve");
  await until(testEnv, card, "is done and verified", 10_000);
  assert.deepEqual(errorsOf(testEnv), []);
});

test("Guarantee (approvals): Without from, only members of the groups approve, also a request that a release stored", async (t) => {
  const testEnv = await startTestEnv(t, { config: configWith(team, 2, workspace) });
  await testEnv.startBot();
  const card = await ask(testEnv, "scale shop/payments 5", "payments");
  await testEnv.vote(dev, card, "approve");
  await until(testEnv, card, "1 approval from anybody");

  await leaveOutFrom(testEnv);
  await testEnv.startBot();
  await until(testEnv, card, "Waiting for 2 approvals from team.");
  await testEnv.press(finn, card, "open-approve");
  const isRefused = () => JSON.stringify(testEnv.slack.openModalOf(finn)?.view ?? {}).includes("you are in no group");
  await testEnv.slack.waitUntil(() => isRefused() || undefined, "the refusal of a vote", 10_000);

  await testEnv.vote(ben, card, "approve");
  await until(testEnv, card, "1 approval from team");
  await testEnv.vote(chloe, card, "approve");
  await until(testEnv, card, "is done and verified", 10_000);
  assert.deepEqual(errorsOf(testEnv), []);
});

test("Guarantee (policy): A stored policy without groups starts, approves nothing else, and can be changed", async (t) => {
  const testEnv = await startTestEnv(t, { config: configWith("", 1, workspace) });
  await testEnv.startBot();
  await leaveOutFrom(testEnv);
  await testEnv.startBot();
  assert.match(await sendCommand(testEnv, ana, "scale shop/payments 5"), /groups can approve this, and it has none/);

  writeFileSync(testEnv.configFile, `${readFileSync(testEnv.configFile, "utf8")}${team}`);
  const card = await ask(testEnv, "policy apply because we need groups", "policy");
  await until(testEnv, card, "1 approval from anybody");
  await testEnv.vote(dev, card, "approve");
  await until(testEnv, card, "is done", 10_000);
  assert.match(await sendCommand(testEnv, ana, "scale shop/payments 5 --dry-run"), /1 approval from team/);
});

test("a first start refuses approvals that the groups can't give", async (t) => {
  const testEnv = await startTestEnv(t, { config: configWith(team, 4) });
  await assert.rejects(testEnv.startBot(), /team has 3 members\. Without “from”, only members/);
});
