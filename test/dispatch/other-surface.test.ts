// Tests that a way in other than Slack can take a command, show a request and cast votes through `Surface` alone.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { accountOf, openBenchDispatch } from "../../bench/support/dispatch.ts";
import { makeDispatch } from "../../src/app/dispatch.ts";
import type { Message } from "../../src/core/messages/message.ts";
import { refusalMessage } from "../../src/core/messages/refusal-message.ts";
import { voteButtonValues } from "../../src/core/messages/vote-buttons.ts";
import { replyWithPrefix } from "../../src/core/messages/with-prefix.ts";
import type { Origin, Reply } from "../../src/core/ports/surface.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { makeRule } from "../approvals/make.ts";
import { temporaryDirectory } from "../store/samples.ts";

const ana = "U0BENCH01";
const ben = "U0BENCH02";
const finn = "U0BENCH03";

/** A page that only one person sees. */
const page = { channelId: "C1", ts: "", isPrivate: true } as const;

async function openSurface(t: TestContext) {
  const bench = await openBenchDispatch(temporaryDirectory(t));
  t.after(() => bench.close());

  const policy = bench.deps.policy();
  const twoPeople = policy.rules.find(({ name }) => name === "two-people") ?? assert.fail("no rule two-people");
  const requirement = { ...twoPeople.effect.requirement, need: { kind: "votes", count: 2, groups: ["engineers"] } };
  const rules = [
    makeRule("reads", { verbs: ["request"] }, { kind: "allow" }),
    makeRule("two-engineers", { verbs: ["halt"] }, { kind: "approvals", requirement }),
  ];
  const dispatch = makeDispatch(
    { ...bench.deps, policy: () => ({ ...policy, rules }) },
    { credentialsIn: async () => [] },
  );

  let deliveries = 0;
  function originOf(userId: string): Origin {
    deliveries += 1;
    const deliveryKey = `page:${deliveries}`;
    return { account: accountOf(userId), channelId: "C1", threadTs: null, surface: "form", deliveryKey };
  }

  return {
    store: bench.store,
    type: (userId: string, text: string) =>
      dispatch.surface.command({ origin: originOf(userId), text, document: null }),

    /** No vote counts before the others were told of the request. */
    async deliverMessages(): Promise<void> {
      for (const { key, channelId, id } of await bench.store.outbox.due(Date.now(), 100))
        await dispatch.sent({ key, channelId, ts: `1.${id}`, sentAt: Date.now() });
    },

    async approve(userId: string, button: string): Promise<Reply> {
      const form = await dispatch.surface.openVote(originOf(userId), "approve", button, page);
      if (isRefusal(form)) return { kind: "refusal", refusal: form };

      const { request, version, choice, token } = form;
      return dispatch.surface.vote({ origin: originOf(userId), request, version, choice, token, reason: null });
    },
  };
}

function messageOf(reply: Reply): Message {
  if (reply.kind === "refusal") return refusalMessage(reply.refusal);
  return reply.kind === "message" ? reply.message : assert.fail(reply.kind);
}

test("without Slack, a command becomes a request, is shown, and is approved by two votes", async (t) => {
  const surface = await openSurface(t);
  const asked = await surface.type(ana, "halt because the deploy bot loops");
  assert.ok(asked.kind === "message" && asked.request !== undefined, messageOf(asked).summary);
  await surface.deliverMessages();

  async function buttonOf(userId: string): Promise<string> {
    const shown = messageOf(await surface.type(userId, `request ${asked.request}`));
    assert.match(JSON.stringify(shown), /the deploy bot loops/);
    return voteButtonValues(shown)[0] ?? assert.fail(`no vote button in “${shown.summary}”`);
  }

  const bens = await buttonOf(ben);
  const borrowed = await surface.approve(finn, bens);
  assert.equal(borrowed.kind === "refusal" && borrowed.refusal.code, "forged-vote");

  assert.match(messageOf(await surface.approve(ben, bens)).summary, /is recorded/);
  assert.equal((await surface.store.requests.get(asked.request))?.state, "pending");

  assert.match(messageOf(await surface.approve(finn, await buttonOf(finn))).summary, /is recorded/);
  assert.equal((await surface.store.requests.get(asked.request))?.state, "approved");
});

test("without Slack, a refusal is shown with commands as its reader types them", async (t) => {
  const surface = await openSurface(t);
  const reply = replyWithPrefix(await surface.type(ana, "qwzx"), "countersign ops ");

  const shown = JSON.stringify(messageOf(reply));
  assert.match(shown, /countersign ops help/);
  assert.doesNotMatch(shown, /\/ops /);
});
