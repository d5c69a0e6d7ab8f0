// Tests which faults hold a running request, what is checked before it goes on, and how it is cancelled meanwhile.
import assert from "node:assert/strict";
import { test } from "node:test";
import { step } from "../../../src/approvals/lifecycle/lifecycle.ts";
import { isRefusal, refuse, withCause } from "../../../src/core/refusal.ts";
import { recover } from "../../../src/dispatch/execute/recover.ts";
import { asker, everyone } from "../../approvals/fixtures.ts";
import { after, before, creation, frozen, live, refused, unanswered, unreachable, update, written } from "./samples.ts";
import { endLease, freeze, halt, meanwhile, type Script, Stage, settled, summaryOf } from "./stage.ts";

const unchanged = live(before);
const webhookAway = withCause("webhook-unreachable", refuse("cluster-rejects", "A webhook is unreachable.", ""));

async function goOn(at: Stage): Promise<Stage> {
  endLease(at);
  await recover(at.acting, at.stored.id, () => false);
  await settled();
  return at;
}

/** Its first read fails. */
const held = (script: Script = {}) => goOn(new Stage({ ...script, reads: [unreachable, ...(script.reads ?? [])] }));

for (const [what, script] of [
  ["a read that fails", { reads: [unreachable] }],
  ["a write that never left", { reads: [unchanged], writes: [{ kind: "refused", refusal: unreachable }] }],
  ["a webhook that is unreachable", { reads: [unchanged], writes: [{ kind: "refused", refusal: webhookAway }] }],
  ["an overloaded server", { reads: [unchanged], writes: [{ kind: "turned-away", afterMs: 1_000 }] }],
  [
    "a second call without an answer, once it is fenced",
    { reads: [unchanged, unchanged, unchanged, unchanged], writes: [unanswered, written, unanswered, written] },
  ],
] as const)
  test(`${what} holds the request, with its change recorded as not sent`, async () => {
    const at = new Stage(script);
    assert.match(summaryOf(await at.apply()), /^held: /);
    assert.deepEqual(at.steps, ["not-started"]);
  });

test("a held request says why, and then sends its change without a fence", async () => {
  const at = await held({ reads: [unchanged], writes: [written] });
  assert.match(at.stored.says, /^waiting to try again.*The cluster does not answer/);

  await goOn(at);
  assert.deepEqual([at.stored.state, at.sent, at.stored.execution?.hold], ["done", ["PATCH"], undefined]);
});

test("the waits double, and are never shorter than the server asks", async () => {
  const at = await held({ reads: [unreachable, unchanged], writes: [{ kind: "turned-away", afterMs: 61_000 }] });
  const waits = [at.leaseUntil - at.now];
  for (const _ of [1, 2]) waits.push((await goOn(at)).leaseUntil - at.now);
  assert.deepEqual(waits, [1_000, 2_000, 61_000]);
});

function loseApprover({ acting: { deps } }: Stage): void {
  const gone = refuse("not-a-member", "The account is deactivated.", "");
  const person = async (id: string) => (id === "ben" ? gone : everyone.find(({ account }) => account.userId === id));
  Object.assign(deps, { people: { person } });
}

function freezeFromNow(at: Stage): void {
  endLease(at);
  freeze(at);
}

function expire(at: Stage): void {
  at.stored = { ...at.stored, startBy: at.now };
}

for (const [what, event, says] of [
  ["a halt", halt, /halted/],
  ["a freeze", freezeFromNow, /frozen/],
  ["the loss of an approver", loseApprover, /no longer count/],
  ["the end of its approval", expire, /expired while the bot waited.*does not answer/],
] as const)
  test(`Guarantee (execution): A request that waits for a fault to pass sends nothing after ${what}`, async () => {
    const at = await held();
    event(at);
    await goOn(at);
    assert.deepEqual([at.stored.state, at.sent], ["failed", []]);
    assert.match(at.stored.says, says);
  });

test("a fault after the approval's end fails a change that was not sent, and leaves one in doubt unknown", async () => {
  const unsent = await goOn(new Stage({ reads: [meanwhile(expire, unreachable)] }));
  assert.match(unsent.stored.says, /^Nothing was written\. Stopped: .*The approval has expired/);

  const reads = Array.from({ length: 5 }, () => meanwhile(expire, unreachable));
  assert.equal((await goOn(new Stage({ known: "intended", reads }))).stored.state, "unknown");
});

test("a check that gets no answer holds the request, and one that says no stops it", async () => {
  assert.match(summaryOf(await new Stage().apply(unreachable)), /^held: /);
  assert.match(summaryOf(await new Stage().apply(frozen)), /^failed: /);
});

for (const [what, script, refusal, ends] of [
  ["fails to be read", { reads: [null, null, unreachable] }, null, /^held: /],
  ["is refused", { reads: [null, null, null], writes: [refused] }, null, /^unknown: .*may still arrive late/],
  ["is forbidden", { reads: [null, null] }, frozen, /^unknown: .*may still arrive late.*frozen/],
] as const)
  test(`a creation whose first call may still arrive stays unknown if its second ${what}`, async () => {
    const at = new Stage({ changes: [creation], known: "intended", ...script });
    assert.match(summaryOf(await at.apply(refusal)), ends);
    assert.deepEqual(at.steps, ["unknown"]);
  });

function cancel({ stored, now }: Stage): string {
  const context = { now, eligibilities: new Map(), halted: false };
  const cancelled = step(stored, { kind: "cancel", by: asker, reason: null }, context);
  return isRefusal(cancelled) ? cancelled.code : cancelled.request.state;
}

test("cancelling a held request says whether nothing, something or perhaps something was written", async () => {
  assert.equal(cancel(await held()), "cancelled");
  assert.equal(cancel(await held({ changes: [update, creation], known: "written" })), "failed");
  assert.equal(cancel(await held({ known: "intended", reads: Array(4).fill(unreachable) })), "unknown");
});

test("a held request can't be cancelled while its next call is under way", async () => {
  let answer = "";
  const tryToCancel = (at: Stage): void => {
    answer = cancel(at);
  };
  await goOn(await held({ reads: [unchanged], writes: [meanwhile(tryToCancel, { ...written, stored: live(after) })] }));
  assert.equal(answer, "execution-started");
});
