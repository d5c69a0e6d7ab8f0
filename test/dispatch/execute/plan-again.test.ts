// Tests what becomes of an approved request if its cluster does not answer a read while it is planned again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Refusal, refuse } from "../../../src/core/refusal.ts";
import { current, sharedStore } from "../on-store.ts";
import { newChange, stage } from "./approved-request.ts";
import { object, unreachable } from "./samples.ts";

const store = await sharedStore();

/** The verb gets no answer to a list, and then plans around that or refuses. */
async function planAround({ changes, refusal }: { changes?; refusal?: Refusal } = {}): Promise<string> {
  const { request, run } = await stage(store);
  const meanwhile = ({ clusters }) =>
    clusters
      .get("production")
      .list({ kind: object.kind })
      .then(() => refusal);
  await run({ meanwhile, changes });
  const { state, version, says } = await current(store, request);
  return `${state} in version ${version}: ${says}`;
}

const waits = `approved in version 1: ${unreachable.message}`;

test("a plan that is as approved starts, although a read got no answer", async () => {
  assert.match(await planAround(), /^executing in version 1/);
});

test("a plan that differs after a read without an answer waits, and costs no second vote", async () => {
  assert.equal(await planAround({ changes: [newChange()] }), waits);
});

test("a refusal after a read without an answer does not end the request", async () => {
  assert.equal(await planAround({ refusal: refuse("no-such-target", "There is none.", "") }), waits);
});

test("a verb that names an outage itself is quoted on the card", async () => {
  const refusal = refuse("cluster-unreachable", "The revisions could not be listed.", "");
  assert.equal(await planAround({ refusal }), `approved in version 1: ${refusal.message}`);
});

test("a refusal of a verb whose reads were all answered ends the request", async () => {
  const { request, run } = await stage(store);
  await run({ meanwhile: () => refuse("no-such-target", "There is none.", "Look again.") });
  const { state, says } = await current(store, request);
  assert.deepEqual([state, says], ["failed", "Nothing was changed: There is none. Look again."]);
});
