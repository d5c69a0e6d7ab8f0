// Tests which differences from the saved rows roll an undo back, before its statement and after it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { countOverwritten } from "../../../../src/integrations/postgres/undo/compare.ts";
import { startRestoring } from "../../../../src/integrations/postgres/undo/restore.ts";
import { catalogWith, savedOrders } from "./orders.ts";

const order = (state, updatedAt, words = state) => ["1", state, updatedAt, words];
const before = order("open", "Monday");
const after = order("paid", "Tuesday");

const updated = { before, after };
const inserted = { before: null, after };
const deleted = { before, after: null };

/** `found` is the row before the undo's statement, and `left` the row after it. Null: there is none. */
async function undo(change, { found = change.after, left = change.before } = {}) {
  const reads = [found, left].map((row) => ({ rows: row === null ? [] : [row] }));
  const transaction = { session: catalogWith(), queryAsLogin: async () => reads.shift(), useCatalog: async () => {} };

  const hooks = await startRestoring(transaction, [{ ...savedOrders, rows: [change] }]);
  if (hooks.kind !== "hooks") return { notStarted: hooks.message };

  const cause = await hooks.finish({ total: 1 });
  return cause === null ? { warnings: hooks.listCaveats() } : { rolledBack: cause.message };
}

const changedAgain = /^Since the write, 1 row of public\.orders changed again/;
const notRestored = (columns) => ({
  warnings: [`Warning: not restored, and different from the saved rows: ${columns}.`],
});

test("a row that is as the write left it is restored without a warning", async () => {
  for (const change of [updated, inserted, deleted]) assert.deepEqual(await undo(change), { warnings: [] });
});

test("an undo does not start if a row was changed, deleted or inserted again since the write", async () => {
  for (const [change, found] of [
    [updated, order("shipped", "Tuesday")],
    [inserted, order("shipped", "Tuesday")],
    [updated, null],
    [inserted, null],
    [deleted, before],
  ])
    assert.match((await undo(change, { found })).notStarted, changedAgain);
});

test("a later value of a generated column does not stop an undo", async () => {
  assert.deepEqual(await undo(updated, { found: order("paid", "Tuesday", "other") }), { warnings: [] });
});

test("an inserted row is deleted although a trigger has stamped it since", async () => {
  assert.deepEqual(await undo(inserted, { found: order("paid", "Wednesday") }), { warnings: [] });
});

test("a column that a trigger sets may differ before and after an undo, and is named in a warning", async () => {
  const rows = { found: order("paid", "Wednesday"), left: order("open", "Thursday") };
  assert.deepEqual(await undo(updated, rows), notRestored("public.orders.updated_at"));
});

test("a generated column may differ together with a column that a trigger has set", async () => {
  const { warnings } = await undo(updated, { left: order("open", "Thursday", "other") });
  assert.match(warnings[0], /public\.orders\.updated_at.*public\.orders\.words/);
});

test("an undo rolls back if it has overwritten a later value that it expected a trigger to set", async () => {
  assert.match((await undo(updated, { found: order("paid", "Wednesday") })).rolledBack, changedAgain);
});

test("a column that already had its old value again does not count as overwritten", async () => {
  assert.deepEqual(await undo(updated, { found: order("paid", "Monday") }), { warnings: [] });
});

test("an undo rolls back if a row does not end as the write found it", async () => {
  for (const [change, left, where] of [
    [updated, order("paid", "Monday", "open"), ", in state"],
    [updated, order("open", "Monday", "other"), ", in words"],
    [inserted, after, ""],
    [deleted, null, ""],
  ])
    assert.deepEqual(await undo(change, { left }), {
      rolledBack: `A trigger or a cascade kept 1 row of public.orders from being restored${where}.`,
    });
});

test("only an updated row that exists before and after the undo can count as overwritten", () => {
  const later = order("paid", "Wednesday");
  for (const [change, found, left, expected] of [
    [updated, later, before, 1],
    [inserted, later, before, 0],
    [deleted, later, before, 0],
    [updated, null, before, 0],
    [updated, later, null, 0],
  ])
    assert.equal(countOverwritten({ ...savedOrders, rows: [change] }, [found], [left]), expected);
});
