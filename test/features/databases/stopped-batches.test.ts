// Tests whose rest can be requested: only that of batches which ended partly done, and which nobody has continued.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlChange } from "../../../src/changes/drafts/database.ts";
import { findStoppedBatches } from "../../../src/features/databases/batch/rest.ts";
import { shop } from "../../commands/databases/shop.ts";

const id = "r-4k7m2qx";
const laterId = "r-hd7337p";
const sql = { text: "DELETE FROM orders", kind: "write", maxRows: 10, tables: [], batches: { size: 5 } };

const write = (state, step, input = sql) => ({
  state,
  plan: { changes: [sqlChange(shop, input, id)] },
  execution: { steps: [{ state: step }] },
});

/** Returns why the rest is refused, or "found". */
async function find({ request = write("failed", "changed"), later = null, saved, privateTo, entry, context } = {}) {
  const usual = { url: shop.url, expiresAt: 6, digest: "a", rest: { total: 5 }, undoneBy: null };
  const store = {
    requests: { get: async (wanted) => (wanted === id ? request : later) },
    incidents: { privateIncidentsFor: async () => new Map([[id, privateTo]]) },
    savedRows: { get: async () => (saved === null ? null : { ...usual, ...saved }) },
  };
  const deps = { store, clock: { now: () => 5 } };
  const found = await findStoppedBatches(deps, { id, entry: { ...shop, ...entry } }, { ...context });
  return found.digest === usual.digest ? "found" : found.message;
}

test("a write is found only in its own database", async () => {
  assert.equal(await find(), "found");
  assert.match(await find({ entry: { name: "billing" } }), /finds no write .* in database billing/);
  assert.match(await find({ request: null }), /finds no write/);
});

test("a write of a private incident is found only in its channel, or for an approved request", async () => {
  for (const context of [{}, { incident: { id: "i-2" } }])
    assert.match(await find({ privateTo: "i-1", context }), /finds no write/);
  for (const context of [{ incident: { id: "i-1" } }, { approved: [] }])
    assert.equal(await find({ privateTo: "i-1", context }), "found");
});

test("only batches that have ended as partly done have a rest", async () => {
  for (const request of [
    write("executing", "changed"),
    write("failed", "refused"),
    write("unknown", "unknown"),
    write("failed", "changed", { ...sql, batches: undefined }),
  ])
    assert.match(await find({ request }), /is no write in batches that has ended as partly done/);
});

test("a rest that is erased or expired is not continued", async () => {
  for (const saved of [null, { expiresAt: 5 }]) assert.match(await find({ saved }), /does not know where .* stopped/);
});

test("a rest is not continued at another address", async () => {
  assert.match(await find({ entry: { url: "postgres://other.invalid/shop" } }), /has another address now/);
});

test("a rest that a request has taken is free again only once that has ended without a change", async () => {
  const saved = { undoneBy: laterId };
  assert.equal(await find({ saved, later: write("failed", "refused") }), "found");
  for (const later of [null, write("executing", "refused"), write("failed", "changed"), write("unknown", "unknown")])
    assert.equal(await find({ saved, later }), `${id} was already continued by ${laterId}.`);
});

test("the request that has taken a rest still finds it", async () => {
  assert.equal(await find({ saved: { undoneBy: laterId }, context: { requestId: laterId } }), "found");
});
