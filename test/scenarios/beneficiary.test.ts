// Tests that a person denied by a rule cannot receive that access through anybody's request or any mechanism.
import assert from "node:assert/strict";
import { test } from "node:test";
import { requestChange, sendCommand } from "../support/chat.ts";
import { grantAndApprove, startGrantsEnv } from "../support/grants.ts";
import { ana, ben, chloe, dev } from "../support/test-env.ts";

/** Dev is one of the contractors, who asks for nothing himself here. */
const withContractors = (text: string): string =>
  text.replace("groups:\n", `groups:\n  - { name: contractors, members: [${dev}] }\n`).replace(
    "  rules:\n",
    `  rules:
    - name: contractors-stay-out
      when: { groups: contractors, environments: production, actions: change }
      deny: Contractors have no access to production.
    - name: contractors-never-vote
      when: { groups: contractors, verbs: delegate }
      deny: Contractors countersign nothing.
`,
  );

test("an employee can't grant a contractor what contractors are denied, by no credential, and others are granted it", async (t) => {
  const { testEnv } = await startGrantsEnv(t, withContractors);
  const denied = /Contractors have no access to production\..*contractors-stay-out/s;
  assert.match(
    await sendCommand(testEnv, ana, `grant <@${dev}> read-logs on shop for 1h because of the release`),
    denied,
  );
  assert.match(
    await sendCommand(testEnv, ana, `grant <@${dev}> read-logs on shop for 1h --as token because of it`),
    denied,
  );
  assert.match(await sendCommand(testEnv, ana, `grant <@${dev}> see-nodes on production for 1h because of it`), denied);
  assert.match(
    await sendCommand(testEnv, ana, `delegate <@${dev}> for 1h because of lunch`),
    /Contractors countersign nothing\./,
  );
  const wondered = await sendCommand(testEnv, ana, `can-i grant <@${ben}> read-logs on shop for 1h`);
  assert.match(wondered, new RegExp(`Can approve now:.*${chloe}`, "s"));
  assert.ok(!/Can approve now:.*?Needs/s.exec(wondered)?.[0].includes(ben), "who gains by it can't");
  await requestChange(testEnv, ana, `grant <@${ben}> read-logs on shop for 1h because of the release`);
  assert.match(await sendCommand(testEnv, ana, `delegate <@${ben}> for 1h because of lunch`), /can approve for you/);
});

const notForLong = (text: string): string =>
  withContractors(text).replace(
    "when: { groups: contractors, environments: production, actions: change }",
    "when: { beneficiary: { groups: contractors }, args: { for: 2h } }",
  );

test("more time for a grant is decided by who holds it, as granting it is", async (t) => {
  const here = await startGrantsEnv(t, notForLong);
  const id = await grantAndApprove(here, `grant <@${dev}> read-logs on shop for 1h because of the release`, [
    ben,
    chloe,
  ]);
  const denied = /Contractors have no access to production/;
  assert.match(await sendCommand(here.testEnv, ana, `extend ${id} for 60m because it takes longer`), denied);
  assert.match(await sendCommand(here.testEnv, dev, `extend ${id} for 1h because it takes longer`), denied);
  await requestChange(here.testEnv, dev, `extend ${id} for 30m because it takes longer`);
});
