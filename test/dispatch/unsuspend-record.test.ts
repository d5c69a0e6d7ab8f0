// Tests what each step of an `unsuspend` does to the record of the suspension, also when the process dies between two.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pastChangesPort } from "../../src/dispatch/request/past-changes.ts";
import { advanceTemporaryChange } from "../../src/dispatch/temporary/job.ts";
import { checkNoTemporaryChange, noteUnsuspend } from "../../src/dispatch/temporary/record.ts";

const kind = { group: "argoproj.io", version: "v1alpha1", kind: "Application", resource: "applications" };
const object = { cluster: "prod", kind, namespace: "argocd", name: "shop", uid: "1" };
const requestAt = (state?: string, uid = "1") => ({
  plan: { verb: "unsuspend", changes: [{ kind: "object", object: { ...object, uid } }] },
  execution: state && { steps: [{ index: 0, state }] },
});

function suspendedApp() {
  const suspension = {
    id: "r-1",
    title: "Suspend shop",
    object,
    field: ["spec", "suspend"],
    before: null,
    during: true,
    unexamined: [],
  };
  const open = { write: "made", endsAt: 10, ending: null, trouble: null, outcome: null, channelId: "C1" };
  const rows = new Map([["r-1", { ...suspension, ...open }]]);
  const [posted, logged, live] = [[], [], { metadata: { uid: "1" }, spec: { suspend: true } }];
  const tx = {
    temporaryChanges: {
      all: async () => [...rows.values()],
      get: async (id: string) => rows.get(id) ?? null,
      put: async (row) => rows.set(row.id, row),
      remove: async (id: string) => rows.delete(id),
    },
    jobs: { put: async () => {} },
    outbox: { put: async (message) => posted.push(JSON.stringify(message)) },
    audit: {
      append: async (event) =>
        logged.push(event) && { ...event, seq: 1, at: "2026-01-01T00:00:00Z", hash: "0".repeat(64) },
    },
  };
  const deps = {
    store: { ...tx, transact: (work) => work(tx) },
    clock: { now: () => 0 },
    clusters: { as: () => ({ get: () => ({ readToWrite: async () => live }) }) },
    features: [],
    channels: { audit: "#audit" },
  };
  return {
    live,
    step: (from: string | undefined, to: string, uid = "1") =>
      noteUnsuspend(deps, tx, requestAt(from, uid), requestAt(to, uid)),
    poll: () => advanceTemporaryChange(deps, { request: "r-1" }),
    isHeld: async () => (await pastChangesPort(deps).held()).length > 0,
    blocksNext: async () => (await checkNoTemporaryChange(tx.temporaryChanges, object, "r-2")) !== null,
    inChannel: () => posted.filter((message) => message.includes("C1")).join(),
    inLog: () => JSON.stringify(logged),
  };
}

test("the write of an unsuspend ends the suspension at once, and its job leaves the next one alone", async () => {
  const app = suspendedApp();
  await app.step("intended", "written");
  assert.deepEqual([await app.isHeld(), await app.blocksNext()], [false, false]);
  assert.equal(await app.poll(), undefined);
  assert.match(app.inLog(), /undo\.ended.*ended early by `unsuspend`/);
  assert.equal(app.inChannel(), "");
});

test("after a crash that follows the intent, the app decides whether the suspension is over", async () => {
  const app = suspendedApp();
  await app.step(undefined, "intended");
  await app.poll();
  assert.equal(await app.isHeld(), true);
  app.live.spec.suspend = false;
  await app.poll();
  assert.deepEqual([await app.isHeld(), app.inChannel()], [false, ""]);
});

test("a refused unsuspend, an earlier one and that of another app end nothing, and hide no change", async () => {
  const app = suspendedApp();
  await app.step(undefined, "intended");
  await app.step("intended", "refused");
  await app.step("written", "written");
  await app.step("intended", "written", "2");
  assert.deepEqual([await app.isHeld(), await app.blocksNext()], [true, true]);
  app.live.spec.suspend = false;
  await app.poll();
  assert.match(app.inChannel(), /Somebody changed spec\.suspend/);
});
