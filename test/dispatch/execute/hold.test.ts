// Tests which faults hold a running request, what is checked before it goes on, and how it is cancelled meanwhile.
import assert from "node:assert/strict";
import { test } from "node:test";
import { step } from "../../../src/approvals/lifecycle/lifecycle.ts";
import { isRefusal, refuse, withCause } from "../../../src/core/refusal.ts";
import { plainTime } from "../../../src/core/time/plain-time.ts";
import { recover } from "../../../src/dispatch/execute/recover.ts";
import { buttonParts } from "../../../src/dispatch/render/card-buttons.ts";
import { asker, everyone } from "../../approvals/fixtures.ts";
import {
  after,
  before,
  creation,
  eviction,
  frozen,
  inRun,
  live,
  refused,
  unanswered,
  unreachable,
  update,
  written,
} from "./samples.ts";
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
  assert.match(at.stored.says, /^waiting to try again: The cluster does not answer\. No new vote is needed\./);
  assert.ok(at.stored.says.endsWith(` The bot tries until ${plainTime(at.stored.startBy ?? 0)}.`), at.stored.says);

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

/** Each read takes as long as a lease, and then fails. The waits that run beside it end on time. */
function silentCluster(script: Script): Stage {
  const timers = new Set<{ readonly dueAt: number; readonly end: () => void }>();
  const readToWrite = async () => {
    for (let second = 0; second < 10; second += 1) {
      at.now += 1_000;
      assert.ok(at.now < at.leaseUntil, "recovery could take the request over");
      for (const timer of timers) if (timer.dueAt <= at.now && timers.delete(timer)) timer.end();
      await settled();
    }
    return unreachable;
  };
  const at = new Stage({ ...script, cluster: { readToWrite } });

  const { clock } = at.acting.deps;
  const { wait } = clock;
  clock.wait = (ms, signal) =>
    signal === undefined
      ? wait(ms)
      : Promise.race([wait(ms, signal), new Promise<void>((end) => timers.add({ dueAt: at.now + ms, end }))]);
  return at;
}

test("a silent cluster costs no lease, before a write or while a call is looked up", async () => {
  for (const [script, step] of [
    [{}, "not-started"],
    [{ known: "intended" }, "unknown"],
  ] as const) {
    const at = silentCluster(script);
    assert.match(summaryOf(await at.apply()), /^held: .*does not answer/);
    assert.deepEqual(at.steps, [step]);
  }
});

test("long work that has outlasted its approval survives a 429, and ends at the eleventh", async () => {
  for (const [times, ends] of [
    [1, /^all-written/],
    [11, /^failed: .*overloaded/],
  ] as const) {
    const writes = [...Array(times).fill({ kind: "turned-away", afterMs: 1_000 }), written];
    const at = new Stage({ reads: writes.map(() => unchanged), writes });
    expire(at);
    assert.match(summaryOf(await at.apply()), ends);
  }
});

test("a request that has resumed in time goes on after the end of its approval", async () => {
  const writes = [meanwhile(expire, written), written];
  const at = await goOn(await held({ changes: [update, creation], reads: [unchanged, null], writes }));
  assert.deepEqual(at.steps, ["written", "written"]);
});

function callOff(at: Stage): void {
  const context = { now: at.now, eligibilities: new Map(), halted: false };
  const ended = step(at.stored, { kind: "called-off", message: "The run was stopped." }, context);
  assert.ok(!isRefusal(ended));
  at.stored = ended.request;
}

for (const [what, event, state] of [
  ["a halt", halt, "executing"],
  ["the request's end", callOff, "unknown"],
] as const)
  test(`no fence is written after ${what} during the read before it`, async () => {
    const at = await held({ known: "intended", reads: [...Array(4).fill(unreachable), meanwhile(event, unchanged)] });
    await goOn(at);
    assert.deepEqual([at.stored.state, at.sent], [state, []]);
  });

test("a last check that gets no answer holds the request", async () => {
  const checkChangesAllowed = () => refuse("freezes-unknown", "No answer.", "");
  const at = new Stage({ reads: [unchanged], deps: { checkChangesAllowed } });
  assert.deepEqual([summaryOf(await at.apply()), at.steps], ["held: No answer.", ["not-started"]]);
});

test("an eviction without an answer stays in doubt while the request is held", async () => {
  const at = new Stage({ changes: [eviction], known: "intended", reads: [unchanged, unchanged, unreachable] });
  assert.match(summaryOf(await at.apply()), /^held: /);
  assert.deepEqual(at.steps, ["unknown"]);
});

const offersStop = ({ stored }: Stage): boolean =>
  JSON.stringify(buttonParts({ request: stored, progress: null, undoCommand: null })).includes("Stop trying");

test("“Stop trying” is not offered while a call is under way, or for a step, which its run ends", async () => {
  const offers: boolean[] = [];
  const at = await held({ reads: [unchanged], writes: [meanwhile((now) => offers.push(offersStop(now)), written)] });
  offers.push(offersStop(at));
  await goOn(at);
  assert.deepEqual(offers, [true, false]);

  const ofRun = await held();
  ofRun.stored = { ...ofRun.stored, under: { ...inRun.under, run: "run-1" } };
  assert.equal(offersStop(ofRun), false);
  callOff(ofRun);
  assert.equal(ofRun.stored.state, "cancelled");
});
