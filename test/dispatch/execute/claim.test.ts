// Tests what a claim stores besides the request's new state.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Request } from "../../../src/core/records/request.ts";
import { claimRequest } from "../../../src/dispatch/execute/stages/claim.ts";
import { allow, approved, asker } from "../../approvals/fixtures.ts";
import { makeRequirement, minute, votes } from "../../approvals/make.ts";
import { current, depsOn, insert, sharedStore } from "../on-store.ts";
import { newChange } from "./approved-request.ts";
import { eviction, object, update } from "./samples.ts";

const store = await sharedStore();
const execution = { deps: depsOn(store), checks: { noteBefore: async () => undefined } };

/** `fresh` is what differs in the new plan, under the same digest. */
async function claim(plan: object, { fresh = {}, decision = allow } = {}): Promise<Request & { ended: string }> {
  const request = await insert(store, { ...approved(), plan: { ...approved().plan, ...plan } });
  const planned = { execution, requester: asker, request, plan: { ...request.plan, ...fresh } };
  const { kind } = await claimRequest(planned, { decision, checkStillHolds: async () => null });
  return { ...(await current(store, request)), ended: kind };
}

const command = (mode: string, pod = "web-1") => ({
  kind: "effect",
  system: "exec",
  effect: "exec",
  on: "web",
  input: { mode, command: ["true"], container: "app" },
  before: null,
  objects: [{ object: { ...eviction.object, name: pod } }],
});

test("a temporary change is stored only if its request starts", async () => {
  const temporary = () => ({ changes: [newChange()], end: { afterMs: minute } });
  const started = await claim(temporary());
  assert.equal(started.ended, "claimed");
  assert.notEqual(await store.temporaryChanges.get(started.id), null);

  const decision = { ...allow, kind: "approvals", requirement: makeRequirement(votes(1, "security")) };
  const pending = await claim(temporary(), { decision });
  assert.deepEqual([pending.ended, pending.state], ["moved-on", "pending"]);
  assert.equal(await store.temporaryChanges.get(pending.id), null);
});

for (const [what, plan, isKept] of [
  ["a sync", { goals: [{ kind: "status", judge: "argo-cd-sync", object, expected: { token: "t" } }] }, true],
  ["a command in a Job", { changes: [command("job")] }, true],
  ["a change that the bot never has to stop", {}, false],
] as const)
  test(`the requester's groups are ${isKept ? "" : "not "}kept for ${what}`, async () => {
    const { ended, execution } = await claim(plan);
    assert.deepEqual([ended, execution?.as?.groups], ["claimed", isKept ? asker.groups : undefined]);
  });

const terminating = {
  ...update,
  before: { ...update.before, metadata: { deletionTimestamp: "2026-11-21T10:00:00Z" } },
};
const removal = { kind: "finalizer-removal", level: "high", says: "It loses a finalizer.", object: "logging" };

for (const [what, plan, change] of [
  [
    "a command runs in the pod that was chosen last",
    { changes: [command("container")] },
    command("container", "web-2"),
  ],
  ["a finalizer is removed from the object as it was read last", { changes: [update], risks: [removal] }, terminating],
] as const)
  test(what, async () => {
    assert.deepEqual((await claim(plan, { fresh: { changes: [change] } })).plan.changes, [change]);
  });
