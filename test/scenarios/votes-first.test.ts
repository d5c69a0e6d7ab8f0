// Tests that a person's read is work that gives way, and that both steps of a vote in Slack make such work wait.
import assert from "node:assert/strict";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { type TestContext, test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { sliceMs, yieldToEventLoop } from "../../src/core/async/event-loop.ts";
import { behindVotes } from "../../src/core/async/votes-first.ts";
import type { RequestId } from "../../src/core/ids.ts";
import { message } from "../../src/core/messages/message.ts";
import { sendCommand } from "../support/chat.ts";
import { ANA, fakeSurface, startSlackHarness } from "../support/slack-harness.ts";
import { actionIdOf, ana, startTestEnv } from "../support/test-env.ts";

/** Time stands still meanwhile, so the pause can't run out. */
async function doesReadWait(t: TestContext): Promise<boolean> {
  const now = performance.now() + 250;
  const { mock } = t.mock.method(performance, "now", () => now);
  let isWaiting = true;
  void behindVotes(yieldToEventLoop).then(() => {
    isWaiting = false;
  });
  for (let turn = 0; turn < 10; turn += 1) await nextTurn();
  mock.restore();
  return isWaiting;
}

for (const choice of ["approve", "deny"] as const)
  test(`reads wait while the form to ${choice} opens and while the vote is cast, and not for a command`, async (t) => {
    const waits: Record<string, boolean> = {};
    const request = "r-4k7m2qx" as RequestId;
    const buttons = [{ action: `open-${choice}`, label: "Vote", value: `${request}:1` }] as const;
    const body = message("form", [{ kind: "text", text: ["form"] }]);
    const surface = fakeSurface({
      async command() {
        waits.command = await doesReadWait(t);
        return { kind: "message", audience: "channel", message: message("card", [{ kind: "buttons", buttons }]) };
      },
      async openVote() {
        waits.form = await doesReadWait(t);
        return { request, version: 1, choice, token: "t", body, reason: "optional", reasonHint: "Why?" };
      },
      async vote() {
        waits.vote = await doesReadWait(t);
        return { kind: "nothing" };
      },
    });
    const { slack, stop } = await startSlackHarness("socket", surface);
    try {
      await slack.as(ANA).command("#payments", "/ops", "restart cart");
      const card = await slack.waitForMessage(({ text }) => text === "card");
      await slack.as(ANA).click(card, actionIdOf(card, `open-${choice}`));
      await slack.waitForModal(ANA);
      await slack.as(ANA).submit();
    } finally {
      await stop();
    }
    assert.deepEqual(waits, { command: false, form: true, vote: true });
  });

test("the bot reads a log at the pace that gives way to votes", async (t) => {
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  const slices = new Set<number>();
  const onCall = (event: unknown): void => {
    if ((event as { request: { path: string } }).request.path.includes("/log?")) slices.add(sliceMs());
  };
  subscribe("undici:request:create", onCall);
  t.after(() => unsubscribe("undici:request:create", onCall));
  await sendCommand(testEnv, ana, "logs checkout");
  assert.deepEqual([...slices], [await behindVotes(async () => sliceMs())]);
  assert.ok(!slices.has(sliceMs()));
});
