// Tests that a voter who was eligible at the vote must still be eligible when execution starts.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { acceptFileLine } from "../support/accept-line.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  advanceTime,
  ask,
  errorsOf,
  idOf,
  rateLimitRefillMs,
  seedDeployment,
  thread,
  until,
  waitForFirstRevision,
  writesFor,
} from "../support/scenario-steps.ts";
import { ana, ben, chloe, finn, startTestEnv, type TestEnv } from "../support/test-env.ts";

const minute = 60_000;

interface Here {
  readonly testEnv: TestEnv;
  readonly clock: JumpClock;
}

async function arrive(t: TestContext, names: readonly string[], config?: (text: string) => string): Promise<Here> {
  const testEnv = await startTestEnv(t, config === undefined ? {} : { config });
  for (const name of names) seedDeployment(testEnv.cluster, name);
  await waitForFirstRevision(testEnv.cluster, names.at(-1) ?? "");
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  return { testEnv, clock };
}

const written = (testEnv: TestEnv, card: Message): number => writesFor(testEnv.cluster, idOf(card)).length;

interface Case {
  readonly what: string;
  readonly change: (testEnv: TestEnv) => void;
  readonly back: (testEnv: TestEnv) => void;
  readonly says: RegExp;
}

const leads = "S0PAYLEAD";

const cases: readonly Case[] = [
  {
    what: "an approver who left the group",
    change: ({ slack }) => slack.setUsergroup(leads, { users: [chloe] }),
    back: ({ slack }) => slack.setUsergroup(leads, { users: [ben, chloe] }),
    says: /waits to be approved/,
  },
  {
    what: "an approver who was deactivated",
    change: ({ slack }) => slack.setUser(ben, { deleted: true }),
    back: ({ slack }) => slack.setUser(ben, { deleted: false }),
    says: /waits to be approved/,
  },
  {
    what: "an approver who became a guest",
    change: ({ slack }) => slack.setUser(ben, { isRestricted: true }),
    back: ({ slack }) => slack.setUser(ben, { isRestricted: false }),
    says: /waits to be approved/,
  },
  {
    what: "a requester who was deactivated",
    change: ({ slack }) => slack.setUser(ana, { deleted: true }),
    back: ({ slack }) => slack.setUser(ana, { deleted: false }),
    says: /failed/,
  },
];

test("nothing starts on the word of somebody who no longer counts", async (t) => {
  const { testEnv, clock } = await arrive(
    t,
    cases.map((_, index) => `who-${index}`),
  );
  for (const [index, one] of cases.entries()) {
    await t.test(one.what, async () => {
      clock.jump(rateLimitRefillMs);
      const card = await ask(testEnv, `restart shop/who-${index}`, `who-${index}`);
      await testEnv.vote(ben, card, "approve");
      await until(testEnv, card, "Waiting for 1 approval from");
      one.change(testEnv);
      clock.jump(6 * minute);
      await testEnv.vote(finn, card, "approve");
      await until(testEnv, card, one.says);
      assert.equal(written(testEnv, card), 0);
      one.back(testEnv);
      clock.jump(6 * minute);
      assert.equal(written(testEnv, card), 0);
    });
  }
});

/** Another policy comes into force: offered by the file at a start, then accepted by whoever runs the machine. */
async function accepted(testEnv: TestEnv, clock: JumpClock, file: string): Promise<void> {
  await testEnv.stopBot();
  writeFileSync(testEnv.configFile, file);
  await testEnv.startBot({ clock });
  await testEnv.stopBot();
  const offered = (await testEnv.records()).filter(({ code }) => code === "policy.offered").at(-1);
  const line = acceptFileLine(String(offered?.details.accept));
  assert.ok(line !== undefined, "the start told how to accept what the file holds");
  writeFileSync(join(testEnv.directory, "data", "accept-policy"), `${line}\n`);
  await testEnv.startBot({ clock });
}

test("a request under way must satisfy the policy it was asked under and the one in force", async (t) => {
  const { testEnv, clock } = await arrive(t, ["strict", "lax"]);
  const strict = await ask(testEnv, "restart shop/strict", "strict");
  const lax = await ask(testEnv, "restart shop/lax", "lax");
  await testEnv.vote(ben, strict, "approve");
  const policy = readFileSync(testEnv.configFile, "utf8");
  await accepted(testEnv, clock, policy.replace("count: 2", "count: 3"));
  await testEnv.vote(finn, strict, "approve");
  await testEnv.slack.waitUntil(
    () => thread(testEnv, strict).find((said) => said.text.includes("did not start. It needs 1 approval from")),
    "the asker was told",
  );
  await until(testEnv, strict, "waits to be approved");
  assert.equal(written(testEnv, strict), 0, "two are no longer enough");
  await accepted(testEnv, clock, policy.replace("count: 2", "count: 1"));
  await testEnv.vote(ben, lax, "approve");
  await until(testEnv, lax, "Waiting for 1 approval from");
  assert.equal(written(testEnv, lax), 0, "one was never enough");
  await testEnv.vote(chloe, strict, "approve");
  await until(testEnv, strict, "is done and verified");
  assert.equal(written(testEnv, strict), 1);
});

test("a freeze that begins after the asking stops the start, and the card says so", async (t) => {
  const stamp = (ms: number): string => new Date(Date.now() + ms).toISOString().replace(/\.\d+Z$/, "Z");
  const freeze = `
  freezes:
    - name: sale
      when: { environments: production }
      between: { from: "${stamp(10 * minute)}", until: "${stamp(20 * minute)}" }
      reason: No changes during the sale.
`;
  const { testEnv, clock } = await arrive(t, ["frozen"], (text) =>
    text.replace("audit:\n", `${freeze.slice(1)}audit:\n`),
  );
  const card = await ask(testEnv, "restart shop/frozen", "frozen");
  await testEnv.vote(ben, card, "approve");
  clock.jump(11 * minute);
  await testEnv.vote(finn, card, "approve");
  await until(testEnv, card, "No changes during the sale");
  assert.equal(written(testEnv, card), 0);
  await advanceTime({ testEnv, clock }, 10 * minute);
  await until(testEnv, card, "is done and verified");
  assert.equal(written(testEnv, card), 1);
});

test("halted, it waits and says so; too long, its votes are void; nobody comes, it expires", async (t) => {
  const { testEnv, clock } = await arrive(t, ["halted"]);
  const card = await ask(testEnv, "restart shop/halted", "halted");
  await testEnv.vote(ben, card, "approve");
  await testEnv.slack.as(ana).command("#payments", "/ops", "halt because of a drill");
  await testEnv.slack.waitForMessage((message) => message.text.includes("done and verified"));
  await testEnv.vote(finn, card, "approve");
  await until(testEnv, card, "All changes are halted");
  await advanceTime({ testEnv, clock }, 15 * minute);
  await until(testEnv, card, "Waiting for 2 approvals from");
  assert.equal(written(testEnv, card), 0);
  await advanceTime({ testEnv, clock }, 50 * minute);
  await testEnv.slack.waitUntil(
    () => thread(testEnv, card).find((said) => said.text.includes("still needs")),
    "reminded",
  );
  await advanceTime({ testEnv, clock }, 60 * minute);
  const over = await until(testEnv, card, "expired");
  assert.doesNotMatch(JSON.stringify(over.blocks), /"cs:(open|cancel)-/, "its buttons are gone");
  assert.equal(written(testEnv, card), 0);
  assert.deepEqual(errorsOf(testEnv), []);
});

test("an approver who leaves between approval and start is asked in vain; the next one is not", async (t) => {
  const free = (text: string): string => text.replace("verbs: halt,", "verbs: [halt, unhalt],");
  const { testEnv, clock } = await arrive(t, ["left"], free);
  const done = (what: string) =>
    testEnv.slack.waitForMessage(({ text }) => text.includes("is done") && text.includes(what));
  const card = await ask(testEnv, "restart shop/left", "left");
  await testEnv.slack.as(ana).command("#payments", "/ops", "halt because of a drill");
  await done("Halt");
  await testEnv.vote(ben, card, "approve");
  await testEnv.vote(finn, card, "approve");
  await until(testEnv, card, /on hold.*All changes are halted/s);
  testEnv.slack.setUsergroup(leads, { users: [chloe] });
  await testEnv.slack.as(ana).command("#payments", "/ops", "unhalt because it is over");
  await advanceTime({ testEnv, clock }, 6 * minute);
  await until(testEnv, card, "Waiting for 1 approval from");
  assert.equal(written(testEnv, card), 0);
  assert.match(
    thread(testEnv, card)
      .map(({ text }) => text)
      .join(),
    /ben is no longer in a group/,
  );
  await testEnv.vote(chloe, card, "approve");
  await until(testEnv, card, "is done and verified");
  assert.equal(written(testEnv, card), 1);
});
