// Tests that an approved write runs at most once, commits only while it is allowed, and reports what became of it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlChange } from "../../../src/changes/drafts/database.ts";
import { noSystems } from "../../../src/core/ports/systems.ts";
import { applyWrite } from "../../../src/features/databases/write/apply.ts";
import { startWatch } from "../../../src/features/databases/write/watch.ts";
import { held } from "../../approvals/fixtures.ts";
import { makePolicy, makeRule, start } from "../../approvals/make.ts";
import { shop } from "../../commands/databases/shop.ts";
import { endLease, freeze, halt, Stage, settled, shutDown, summaryOf, takeOver } from "../../dispatch/execute/stage.ts";
import { serverRun } from "../../integrations/postgres/write/scripted-server.ts";
import { HandClock } from "../../support/hand-clock.ts";

const sql = {
  text: "UPDATE orders SET n = 1 WHERE id = 2",
  kind: "write",
  maxRows: 1,
  timeoutMs: 5_000,
  countable: true,
  tables: [{ name: "public.orders", operation: "update" }],
};
const change = { ...sqlChange(shop, sql, ""), identity: shop.url };
const transaction = { ...serverRun, id: "812", changes: "It changed 1 row." };
const policy = makePolicy([makeRule("shop", { databases: ["shop"] }, { kind: "allow" })]);

const cancel = (at) => {
  at.stored = { ...at.stored, state: "cancelled", endedAt: at.now };
};

const reconfigure = (settings) => (at) => {
  at.database.entry = { ...shop, ...settings };
};

/**
 * A claimed write. `during` happens while its statement runs, and `afterCommit` once COMMIT is sent.
 * `status` answers the question about its transaction. The stage's `sent` lists what reached the database.
 */
function stage({ known, saved, during, afterCommit, isAnswerLost, status, deps } = {}) {
  const database = {
    entry: shop,
    async write({ beforeCommit }) {
      at.sent.push("UPDATE");
      during?.(at);
      const message = await beforeCommit({ ...serverRun, id: transaction.id }, { total: 1, tables: [] });
      if (message !== null) return { kind: "rolled-back", cause: { kind: "refused", message } };
      at.sent.push("COMMIT");
      afterCommit?.(at);
      const committed = { kind: "committed", returned: [] };
      return isAnswerLost ? { ...committed, kind: "in-doubt", cause: { kind: "lost" } } : committed;
    },
    findTransaction: async () => status(at),
  };
  const systems = { ...noSystems, instances: () => [{ database }] };
  const usual = { systems, policy: () => policy, policyFile: { inForce: () => ({ since: start }) } };
  const at = new Stage({ changes: [change], known: known?.state, deps: { ...usual, ...deps } });
  if (known !== undefined) Object.assign(at.stored.execution.steps[0], known);
  at.acting.deps.store.outputs = { get: async () => saved && { result: saved } };
  return Object.assign(at, { database });
}

const stepOf = (at) => ({
  index: 0,
  change,
  holder: held,
  known: at.stored.execution.steps[0],
  mustLeave: () => at.isLeaving,
});

const apply = async (at) => summaryOf(await applyWrite(at.acting, at.stored, stepOf(at)));

test("a write that is still allowed commits, and is recorded as written", async () => {
  const at = stage();
  assert.deepEqual([await apply(at), at.sent, at.steps], ["stepped", ["UPDATE", "COMMIT"], ["written"]]);
});

test("nothing is run in a database whose entry no longer fits the approval", async () => {
  for (const [settings, says] of [
    [{ url: "postgres://other.invalid/shop" }, "has another address now than the one that was approved"],
    [{ environment: "staging" }, "has another environment or other workloads now"],
    [{ workloads: [] }, "has another environment or other workloads now"],
    [{ logins: { read: shop.logins.read } }, "no longer has a login to write"],
    [{ limits: { ...shop.limits, write: { ...shop.limits.write, maxRows: 0 } } }, "has lower limits now"],
  ]) {
    const at = stage();
    reconfigure(settings)(at);
    assert.deepEqual([await apply(at), at.sent], [`failed: Nothing was run. The database shop ${says}.`, []]);
  }
});

test("before the start a halt or a cancel fails the write, and a takeover leaves it to the new holder", async () => {
  for (const [event, expected] of [
    [halt, /^failed: Nothing was run\. .*halted/],
    [cancel, /^failed: .*cancelled/],
    [takeOver, /^lost: /],
  ]) {
    const at = stage();
    event(at);
    assert.match(await apply(at), expected);
    assert.deepEqual([at.sent, at.steps], [[], []]);
  }
});

test("COMMIT is not sent if the write stopped being allowed while it ran", async () => {
  const denyAll = (at) => Object.assign(at.acting.deps, { policy: () => makePolicy([]) });
  const acceptPolicyElsewhere = (at) => at.settings.set("policy", { at: start + 1 });
  const afterStoringId = (event) => (at) => Object.assign(at, { afterCommit: () => event(at) });
  for (const [during, why] of [
    [reconfigure({ url: "postgres://other.invalid/shop" }), /has another address now/],
    [denyAll, /You may not use .* on database shop/],
    [acceptPolicyElsewhere, /The policy changed just now/],
    [afterStoringId(halt), /halted/],
    [afterStoringId(freeze), /frozen \(audit\)/],
    [afterStoringId(endLease), /The bot lost its hold on the request/],
  ]) {
    const at = stage({ during });
    const ended = await apply(at);
    assert.match(ended, /^failed: Rolled back/);
    assert.match(ended, why);
    assert.deepEqual([at.sent, at.steps], [["UPDATE"], ["refused"]]);
  }
});

test("a replica that was taken over after COMMIT leaves the end to the new holder", async () => {
  const at = stage({ afterCommit: takeOver });
  assert.match(await apply(at), /^lost: /);
  assert.deepEqual(at.steps, ["intended"]);
});

test("after a lost answer or an interruption the database tells the outcome, and nothing runs again", async () => {
  for (const [answer, says, recorded] of [
    [{ kind: "committed" }, /^Committed: .*the database confirms transaction 812/, "written"],
    [{ kind: "aborted" }, /^Rolled back/, "refused"],
    [{ kind: "unknown", why: "It restarted." }, /^Outcome unknown: transaction 812 .* It restarted\./, "unknown"],
  ]) {
    const unanswered = stage({ isAnswerLost: true, status: () => answer });
    const interrupted = stage({ known: { state: "intended", transaction }, status: () => answer });
    for (const at of [unanswered, interrupted]) {
      await apply(at);
      assert.match(at.stored.says, says);
      assert.deepEqual(at.steps, [recorded]);
    }
    assert.deepEqual([unanswered.sent, interrupted.sent], [["UPDATE", "COMMIT"], []]);
  }
});

const restarted = () => ({ kind: "unknown", why: "It restarted." });

test("a write that was interrupted before its id was stored has surely not committed", async () => {
  const at = stage({ known: { state: "intended" }, status: restarted });
  assert.match(await apply(at), /^failed: Rolled back\. The bot was interrupted before it committed/);
  assert.deepEqual(at.sent, []);
});

test("an outcome that was recorded as unknown stays unknown after an interruption", async () => {
  const at = stage({ known: { state: "unknown", says: "Outcome unknown." } });
  assert.deepEqual([await apply(at), at.sent], ["unknown: Outcome unknown.", []]);
});

test("a result that was saved before an interruption holds, even if the server can no longer tell", async () => {
  for (const [kind, recorded] of [
    ["committed", "written"],
    ["not-committed", "refused"],
  ]) {
    const saved = { kind, message: "As saved." };
    const at = stage({ known: { state: "intended", transaction }, saved, status: restarted });
    await apply(at);
    assert.deepEqual([at.steps, at.stored.says], [[recorded], "As saved."]);
  }
});

test("a replica stops asking about a transaction when it shuts down or is taken over", async () => {
  for (const [event, expected] of [
    [shutDown, "left"],
    [takeOver, "lost: The bot lost its hold on the request."],
  ]) {
    const clock = new HandClock(start);
    const status = (at) => {
      event(at);
      clock.advance(2_000);
      return { kind: "ask-again", why: "It is still in progress." };
    };
    const at = stage({ isAnswerLost: true, status, deps: { clock } });
    assert.equal(await apply(at), expected);
    assert.deepEqual(at.steps, ["intended"]);
  }
});

test("a running transaction is stopped within a second of a shutdown or of the end of its request", async () => {
  for (const [event, reason] of [
    [() => undefined, undefined],
    [shutDown, "The bot shut down before it could commit."],
    [cancel, "The request has ended."],
  ]) {
    const clock = new HandClock(start);
    const at = stage({ deps: { clock } });
    const watch = startWatch(at.acting.deps, at.stored, stepOf(at));
    event(at);
    clock.advance(1_000);
    await settled();
    await watch.end();
    assert.deepEqual([watch.mustStop.reason, watch.mustLeave.reason], [reason, reason]);
  }
});
