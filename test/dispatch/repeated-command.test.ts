// Tests when a repeated command refers to an earlier request: same change, and no newer request for its object.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "../../src/core/kube/kube.ts";
import type { Request } from "../../src/core/records/request.ts";
import { findRepeatedRequest } from "../../src/dispatch/request/repeated-command.ts";
import { requestId, sampleRequest, temporaryStore } from "../store/samples.ts";

interface Asked {
  readonly at: number;
  readonly state?: Request["state"];
  readonly uid?: string;
  readonly user?: string;
}

/** The image, and when it was last restarted. */
const running = (image: string, restartedAt = ""): KubeObject => {
  const annotations = restartedAt === "" ? {} : { "kubectl.kubernetes.io/restartedAt": restartedAt };
  return { spec: { template: { metadata: { annotations }, spec: { containers: [{ name: "app", image }] } } } };
};

function asked(before: KubeObject, after: KubeObject, { at, state = "verifying", uid = "u1", user = "U1" }: Asked) {
  const sample = sampleRequest({ id: requestId(String(at)), state, createdAt: at });
  const changes = sample.plan.changes.map((change) =>
    change.kind === "object" ? { ...change, object: { ...change.object, uid }, before, after } : change,
  );
  return { ...sample, requester: { ...sample.requester, userId: user }, plan: { ...sample.plan, changes } };
}

async function found(t: Parameters<typeof temporaryStore>[0], there: readonly Request[], next: Request) {
  const store = await temporaryStore(t);
  await store.transact(async (tx) => {
    for (const one of there) await tx.requests.insert(one);
  });
  return (await findRepeatedRequest(store.requests, next))?.createdAt ?? null;
}

const zero = running("web:zero");
const one = running("web:one");
const two = running("web:two");

test("the same change of the same object is the request that is there, waiting or under way", async (t) => {
  const next = asked(zero, one, { at: 3 });
  assert.equal(await found(t, [asked(zero, one, { at: 1, state: "pending" })], next), 1);
  assert.equal(await found(t, [asked(zero, one, { at: 1 })], next), 1);
});

test("an image that is set again after another one is another change, while its first rollout is still watched", async (t) => {
  const there = [asked(zero, one, { at: 1 }), asked(one, two, { at: 2, state: "done" })];
  assert.equal(await found(t, there, asked(two, one, { at: 3 })), null);
  assert.equal(await found(t, there.slice(0, 1), asked(two, one, { at: 3 })), null);
});

test("another object of the same name is another change", async (t) => {
  const there = [asked(zero, one, { at: 1, state: "pending" })];
  assert.equal(await found(t, there, asked(zero, one, { at: 3, uid: "u2" })), null);
});

test("what somebody asked for the object since then comes between; of what still waits nothing does", async (t) => {
  const newer = asked(zero, two, { at: 2, state: "approved", user: "U2" });
  assert.equal(await found(t, [asked(zero, one, { at: 1 }), newer], asked(zero, one, { at: 3 })), null);
  const waits = asked(zero, one, { at: 1, state: "pending" });
  assert.equal(await found(t, [waits, newer], asked(zero, one, { at: 3 })), 1);
});

test("a restart that is typed again is the same restart, whatever its date", async (t) => {
  const [first, second] = [running("web:one", "2026-11-21T10:00:00Z"), running("web:one", "2026-11-21T10:00:20Z")];
  assert.equal(await found(t, [asked(one, first, { at: 1 })], asked(first, second, { at: 3 })), 1);
});
