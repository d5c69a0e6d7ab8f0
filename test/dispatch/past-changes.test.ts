// Tests when the history clears a past change of its trouble.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pastChangesPort } from "../../src/dispatch/request/past-changes.ts";
import { refTo } from "../commands/make.ts";

const workload = refTo("Deployment");
const callee = { object: { ...workload, name: "cart" } };

async function isCleared(...suspects: readonly object[]) {
  const request = { plan: { changes: [] }, execution: { steps: [] }, afterChange: { verdict: { workload, suspects } } };
  const store = {
    requests: { list: async () => [request] },
    incidents: { privateIncidentsFor: async () => new Map() },
  };
  return (await pastChangesPort({ store } as never).list(""))[0]?.isCleared;
}

test("a change is cleared only if every suspect is known to be a change of another object", async () => {
  assert.equal(await isCleared(callee), true);
  for (const suspects of [[], [callee, { object: workload }], [callee, {}]])
    assert.equal(await isCleared(...suspects), false);
});
