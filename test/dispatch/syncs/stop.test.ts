// Tests what the job that stops a sync writes and records, for each answer of the cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import { requestAnnotation } from "../../../src/core/kube/kube.ts";
import { objectChanges } from "../../../src/core/records/plan.ts";
import type { Request, StepRecord } from "../../../src/core/records/request.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { stopSync } from "../../../src/dispatch/syncs/stop.ts";
import { asker, verifying, written } from "../../approvals/fixtures.ts";
import { start } from "../../approvals/make.ts";
import { conflict, refused, unanswered, unreachable } from "../execute/samples.ts";
import { auditCodes, nextId, sharedStore } from "../on-store.ts";
import { jobDeps, noClusters, type Script, scriptedObject } from "../scripted-object.ts";

const store = await sharedStore();

const [fence, withdrawal] = [{ metadata: {} }, { operation: null }];
const [poll, recheck] = [3_000, 15_000];

/** A cancelled request that has started a sync for its commit, and its app in each state. */
async function cancelled({ step = "written" as StepRecord["state"], isAnswered = true, keepsRights = true } = {}) {
  const id = nextId();
  const base = verifying();
  const commit = { syncs: [{ app: objectChanges(base.plan.changes)[0]?.object, isAnswered }] };
  const execution = {
    ...base.execution,
    ...(keepsRights && { as: asker }),
    steps: [{ ...written, state: step }],
    commit,
  };
  const requester = { ...base.requester, human: "oidc:asker" };
  const request = { ...base, id, requester, state: "cancelled", endedAt: start, execution } as unknown as Request;
  await store.transact((tx) => tx.requests.insert(request));
  const idle = { metadata: { uid: "u1" } };
  const operation = { info: [{ name: requestAnnotation, value: id }] };
  const waiting = { ...idle, operation };
  const terminating = { ...waiting, status: { operationState: { operation, phase: "Terminating" } } };
  async function stop(script: Script, more: object = {}) {
    const { clusters, writes } = scriptedObject(script);
    const next = await stopSync(jobDeps(store, { clusters, ...more }), {
      id,
      kind: "stop-sync",
      request: id,
      dueAt: start,
    });
    const codes = (await auditCodes(store, { id })).map((code) => code.replace("termination.", ""));
    return { againIn: next && next.againAt - start, writes: writes.map(({ body }) => body), codes };
  }
  return { idle, waiting, terminating, stop };
}

test("a sync that was answered and is over needs no write and no record", async () => {
  const { idle, stop } = await cancelled();
  assert.deepEqual(await stop({ reads: [idle] }), { againIn: undefined, writes: [], codes: [] });
});

for (const [what, how] of [
  ["was only intended", { step: "intended" }],
  ["has an unknown outcome", { step: "unknown" }],
  ["follows a commit and got no answer", { isAnswered: false }],
] as const)
  test(`a sync that ${what} is fenced, so that it can't start late`, async () => {
    const { idle, stop } = await cancelled(how);
    assert.deepEqual(await stop({ reads: [idle] }), { againIn: undefined, writes: [fence], codes: [] });
  });

test("a sync that lands before its fence is withdrawn", async () => {
  for (const outcome of [conflict, unanswered]) {
    const { idle, waiting, stop } = await cancelled({ step: "unknown" });
    const seen = await stop({ reads: [idle, waiting], outcomes: [outcome] });
    assert.deepEqual(seen, { againIn: poll, writes: [fence, withdrawal], codes: ["intended"] });
  }
});

test("people are told at once when the cluster refuses the fence", async () => {
  const { idle, stop } = await cancelled({ step: "unknown" });
  const seen = await stop({ reads: [idle], outcomes: [refused] });
  assert.deepEqual(seen, { againIn: poll, writes: [fence], codes: ["delayed"] });
});

test("people are told at once when the cluster refuses the withdrawal, or can't be read", async () => {
  const { waiting, stop } = await cancelled();
  const seen = await stop({ reads: [waiting], outcomes: [refused] });
  assert.deepEqual(seen, { againIn: poll, writes: [withdrawal], codes: ["intended", "delayed"] });
  const unread = await (await cancelled()).stop({ reads: [unreachable] });
  assert.deepEqual(unread, { againIn: poll, writes: [], codes: ["delayed"] });
});

test("a withdrawal is sent again only if it was stale, and a stopped sync is checked once more", async () => {
  const { idle, waiting, stop } = await cancelled();
  assert.deepEqual((await stop({ reads: [waiting], outcomes: [conflict, unanswered] })).writes, [
    withdrawal,
    withdrawal,
  ]);
  assert.deepEqual(await stop({ reads: [idle] }), { againIn: recheck, writes: [], codes: ["intended", "ended"] });
});

test("a sync that is terminating is only waited for", async () => {
  const { terminating, stop } = await cancelled();
  assert.deepEqual(await stop({ reads: [terminating] }), { againIn: poll, writes: [], codes: [] });
});

const notSent = { againIn: poll, writes: [], codes: ["delayed"] };

test("without the rights that started it, a sync is stopped only as the same person, who is still a member", async () => {
  const another = { ...asker, human: "oidc:another", subject: "another" };
  for (const found of [another, refuse("not-a-member", "They have left.", "")]) {
    const { waiting, stop } = await cancelled({ keepsRights: false });
    assert.deepEqual(await stop({ reads: [waiting] }, { people: { person: async () => found } }), notSent);
  }
});

test("people are told when the cluster of a sync is no longer configured", async () => {
  assert.deepEqual(await (await cancelled()).stop({ reads: [] }, { clusters: noClusters }), notSent);
});

test("the job ends if its request is no longer stored, or has started no sync", async () => {
  const id = nextId();
  const stop = () => stopSync(jobDeps(store), { id, kind: "stop-sync", request: id, dueAt: start });
  assert.equal(await stop(), undefined);
  await store.transact((tx) => tx.requests.insert({ ...verifying(), id }));
  assert.equal(await stop(), undefined);
});
