// Tests with the whole bot that a namespace's rules and freezes hold for its Namespace, and for a grant on the whole cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import { requestIn, saysOf, sendCommand } from "../support/chat.ts";
import { clusterNamesOf, startGrantsTestEnv } from "../support/grants.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withPolicy } from "../support/shared-test-env.ts";
import { ana, dev } from "../support/test-env.ts";

const policy = `policy:
  rules:
    - { name: all, when: { actions: [read, own, change] }, allow: true }
    - { name: data, when: { actions: change, namespaces: data }, approvals: { count: 1, from: security } }
`;

test("a Namespace and a grant on the whole cluster", async (t) => {
  const testEnv = await startGrantsTestEnv(t, withPolicy(policy));
  await testEnv.startBot({ clusterNamesOf, pace: noRateLimit });

  const say = (text: string) => sendCommand(testEnv, ana, text);
  const freeze = async (scope: string) => {
    const id = requestIn(await say(`freeze ${scope}`));
    await testEnv.slack.waitForMessage(saysOf(id, "is done and verified"), 60_000);
  };
  const label = (namespace: string) => say(`label namespace ${namespace} tier=gold --dry-run`);
  const grant = () => say(`grant <@${dev}> see-nodes on production for 30m --dry-run`);

  await t.test("need the namespace's approvals, and can-i says so", async () => {
    assert.match(await label("shop"), /would run at once/);
    assert.match(await label("data"), /1 approval from security/);
    assert.match(await grant(), /1 approval from security/);
    assert.match(await say("can-i patch namespace/data"), /security/);
  });

  await t.test("a workload's freeze holds its Namespace, and lets a role pass that only reads", async () => {
    await freeze("deploy/checkout -n shop for 1h because of the sale");
    assert.match(await label("shop"), /One workload is frozen, and this changes its namespace/);

    const answer = await grant();
    assert.match(answer, /1 approval from security/);
    assert.doesNotMatch(answer, /the sale/);
  });

  await t.test("a namespace's freeze holds both", async () => {
    await freeze("production/data for 1h because of the audit");
    assert.match(await label("data"), /the audit/);
    assert.match(await grant(), /stops it now: the audit/);
  });
});
