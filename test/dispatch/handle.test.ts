// Tests which commands may name the request of a private incident that the person is not in.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { message } from "../../src/core/messages/message.ts";
import { replyAs } from "../../src/dispatch/handle.ts";
import { fakeHandling, inputOf, parsedOf, person } from "./fake-handling.ts";

const id = "r-4k7m2qx";

/** `replaced` stands in for the traits of `cancel`. */
async function outcomeOf(replaced: object): Promise<{ readonly reply: string; readonly runs: number }> {
  const handling = fakeHandling();
  Object.assign(handling.deps.store.requests, { get: async () => null });
  Object.assign(handling.deps.store.incidents, {
    privateIncidentsFor: async () => new Map([[id, "inc-1"]]),
    get: async () => null,
    wasPrivate: async () => true,
  });
  const run = mock.fn(async () => message("Done.", []));
  const typed = parsedOf(`cancel ${id}`);
  const parsed = { ...typed, action: { ...typed.action, run, observe: run, ...replaced } };
  const reply = await replyAs(handling, inputOf(`cancel ${id}`), { parsed, person });
  return { reply: reply.kind === "refusal" ? reply.refusal.code : reply.kind, runs: run.mock.callCount() };
}

test("anybody may stop a private request, with a verb that runs at once", async () => {
  assert.deepEqual(await outcomeOf({}), { reply: "message", runs: 1 });
});

test("a verb that stops nothing does not run on a private request", async () => {
  assert.deepEqual(await outcomeOf({ stops: undefined }), { reply: "private-incident", runs: 0 });
});

test("a change can't name a private request, even if it stops something", async () => {
  assert.deepEqual(await outcomeOf({ kind: "change" }), { reply: "private-incident", runs: 0 });
});
