// F6: after a lost response the outcome is looked up; nothing is blindly repeated and no write lands late.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import type { Message } from "../../demo/slack/records.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  ask,
  faultOnce,
  idOf,
  isWriteTo,
  rateLimitRefillMs,
  seedDeployment,
  until,
  waitForFirstRevision,
  withFastTime,
  writesFor,
} from "../support/scenario-steps.ts";
import { ana, ben, finn, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

interface Here {
  readonly testEnv: TestEnv;
  readonly clock: JumpClock;
}

const names = ["kept", "moment", "lost", "late", "away"];

async function arrive(t: TestContext): Promise<Here> {
  const testEnv = await startTestEnv(t);
  for (const name of names) seedDeployment(testEnv.cluster, name);
  await waitForFirstRevision(testEnv.cluster, names.at(-1) ?? "");
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  return { testEnv, clock };
}

async function approved({ testEnv, clock }: Here, command: string, name: string): Promise<Message> {
  clock.jump(rateLimitRefillMs);
  const card = await ask(testEnv, command, name);
  await testEnv.vote(ben, card, "approve");
  await testEnv.vote(finn, card, "approve");
  return card;
}

const fences = (testEnv: TestEnv, card: Message): readonly RequestEntry[] =>
  writesOf(testEnv.cluster).filter((entry) => entry.userAgent.includes(`fence-${idOf(card)}`));

/** A request that was held up on the way and arrives now. */
async function arrivesLate(testEnv: TestEnv, entry: RequestEntry | undefined, contentType: string): Promise<number> {
  const { method = "", path = "", query, body = "" } = entry ?? {};
  const headers = { authorization: "Bearer token-of-countersign", "content-type": contentType };
  const answer = await fetch(`${testEnv.cluster.url}${path}?${query}`, { method, body, headers });
  return answer.status;
}

test("Guarantee (execution): After an interrupted write the bot checks the cluster, and retries only when the first attempt can no longer succeed", async (t) => {
  const here = await arrive(t);
  const { testEnv, clock } = here;
  await t.test("it took effect and its answer was lost: found done, written once", async () => {
    faultOnce(testEnv.cluster, isWriteTo("kept"), { dropReplyAfterEffect: true });
    const card = await approved(here, "restart shop/kept", "kept");
    await until(testEnv, card, "is done and verified");
    assert.equal(writesFor(testEnv.cluster, idOf(card)).length, 1);
    assert.equal(fences(testEnv, card).length, 0);
  });
  await t.test("nothing can be looked up for a moment: looked up when it can, found done, written once", async () => {
    faultOnce(testEnv.cluster, isWriteTo("moment"), { dropReplyAfterEffect: true }, () =>
      testEnv.cluster.failNext({ path: /\/deployments\/moment$/ }, { status: 503, times: 2 }),
    );
    const card = await approved(here, "restart shop/moment", "moment");
    await withFastTime(clock, until(testEnv, card, "is done and verified"));
    assert.equal(writesFor(testEnv.cluster, idOf(card)).length, 1);
  });
  for (const [name, command] of [
    ["lost", "restart shop/lost"],
    ["late", "scale shop/late 3"],
  ] as const) {
    await t.test(
      `${command}: it never arrived, so it is fenced and sent once more; arriving late, it is refused`,
      async () => {
        faultOnce(testEnv.cluster, isWriteTo(name), { reset: true });
        const card = await approved(here, command, name);
        await until(testEnv, card, "is done and verified");
        const sent = writesFor(testEnv.cluster, idOf(card));
        assert.deepEqual(
          sent.map((entry) => entry.code),
          [0, 200],
        );
        assert.equal(fences(testEnv, card).length, 1);
        assert.equal(await arrivesLate(testEnv, sent[0], "application/merge-patch+json"), 409);
      },
    );
  }
  await t.test(
    "nothing can be looked up until the approval expires: unknown, and the asker is told that a person must look",
    async () => {
      faultOnce(testEnv.cluster, isWriteTo("away"), { reset: true }, () =>
        testEnv.cluster.failNext({ path: /\/deployments\/away/ }, { status: 503, times: Infinity }),
      );
      const card = await approved(here, "restart shop/away", "away");
      await withFastTime(clock, until(testEnv, card, "Waiting to try again"));
      clock.jump(15 * minuteMs);
      const end = await withFastTime(clock, until(testEnv, card, "a person must look"));
      assert.match(JSON.stringify(end.blocks), /Outcome unknown for/);
      clock.jump(rateLimitRefillMs);
      const told = await testEnv.slack.waitForMessage(
        (message) =>
          message.channel === testEnv.slack.channel("#payments")?.id &&
          message.text.includes(idOf(card)) &&
          message.text.includes("was interrupted"),
      );
      assert.ok(JSON.stringify(told.blocks).includes(ana), "the asker is named");
      assert.equal(writesFor(testEnv.cluster, idOf(card)).length, 1);
      testEnv.cluster.clearFaults();
    },
  );
  await t.test("a creation cannot be fenced: waited out, then sent again", async () => {
    const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: made\n  namespace: shop\ndata:\n  a: b\n";
    clock.jump(rateLimitRefillMs);
    await testEnv.slack.as(ana).command("#payments", "/ops", "apply");
    const form = await testEnv.slack.waitForModal(ana);
    const field = /"action_id":"([^"]*manifest[^"]*)"/.exec(JSON.stringify(form.view))?.[1] ?? "manifest";
    await testEnv.slack.as(ana).submit({ [field]: manifest });
    const card = await testEnv.card((one) => one.text.includes("made") && one.text.includes("waits"));
    faultOnce(testEnv.cluster, isWriteTo("made"), { reset: true });
    await testEnv.vote(ben, card, "approve");
    await testEnv.vote(finn, card, "approve");
    await until(testEnv, card, "did not answer the write");
    await withFastTime(clock, until(testEnv, card, "is done and verified"));
    assert.deepEqual(
      writesFor(testEnv.cluster, idOf(card)).map(({ done }) => done),
      [false, true],
    );
  });
});
