// Tests that a command is sent only to the pod as it was approved, and when its result can't be trusted.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { podCommandEffect } from "../../../src/features/exec/effect.ts";

const kind = { group: "", version: "v1", kind: "Pod", resource: "pods", singular: "pod" };
const pod = { cluster: "production", namespace: "shop", name: "cart-0", uid: "first", kind };
const live = (metadata = {}, image = "cart:1") => ({
  metadata: { uid: "first", ...metadata },
  spec: { containers: [{ name: "app", image, resources: { limits: { memory: "64Mi" } } }] },
});
const unreachable = refuse("cluster-unreachable", "The cluster does not answer.", "Try again in a moment.");
const clock = {
  now: () => 0,
  wait: (_ms, signal) => new Promise((resolve) => signal.addEventListener("abort", resolve)),
};

/** `before` and `after` are what reading the pod gives, before and after the call. */
async function run({ before = live(), after = before, identity = "one", script, object = pod, exitCode = 0 }) {
  const sent = [];
  const ended = Promise.withResolvers();
  const stream = { kind: "started", ended: ended.promise, sendInput: (text) => sent.push(text), close() {} };
  const cluster = {
    identity: async () => identity,
    read: async () => (sent.length === 0 ? before : after),
    exec: async ({ command }) => sent.push(...command) && stream,
  };
  const request = { id: "r-4k7m2qx", requester: {} };
  const store = { requests: { get: async () => request }, transact: async () => undefined };
  const input = { mode: "exec", container: "app", command: ["sh"], script, timeoutMs: 60_000 };
  const approved = { identity: "one", before: { image: "cart:1" }, objects: [{ object }] };
  const effect = podCommandEffect({
    deps: { store, clock, nudge() {} },
    id: request.id,
    change: { kind: "effect", effect: "exec", input, ...approved },
    execution: { requester: {}, clusters: { get: () => cluster } },
  });
  const { refusal } = await effect.send(60_000);
  if (refusal !== undefined) return { sent, code: refusal.code };
  const following = effect.follow(new AbortController().signal);
  ended.resolve({ kind: "exited", exitCode });
  return { sent, ...(await following) };
}

test("nothing is sent to a pod that is being deleted, or whose image has changed", async () => {
  for (const before of [live({ deletionTimestamp: "2026-11-21T03:00:00Z" }), live({}, "cart:2")])
    assert.deepEqual(await run({ before }), { sent: [], code: "plan-drifted" });
});

test("a cluster that does not tell its identity is called unreachable, not replaced", async () => {
  assert.deepEqual(await run({ identity: unreachable }), { sent: [], code: "cluster-unreachable" });
});

test("a command without a pod is a fault that names its request", async () => {
  const object = { ...pod, kind: { ...kind, group: "apps", kind: "Deployment" } };
  await assert.rejects(run({ object }), /r-4k7m2qx has no command to send/);
});

test("an exit code does not count if the script was not sent because the pod could not be confirmed", async () => {
  for (const after of [null, unreachable]) {
    const { sent, kind, message } = await run({ script: "echo a", after });
    assert.deepEqual([sent, kind], [["sh"], "aborted"]);
    assert.match(message, /the script was not sent/);
  }
});

test("without a script, an exit code counts unless another pod has taken the name", async () => {
  for (const after of [live(), null, unreachable]) assert.equal((await run({ after })).kind, "reached");
  const { kind, message } = await run({ after: live({ uid: "second" }) });
  assert.equal(kind, "aborted");
  assert.match(message, /Another pod took the name/);
});

test("only a command that was killed names its container's memory limit", async () => {
  assert.match((await run({ exitCode: 137 })).message, /killed.*64Mi with the application in container app\.$/);
  assert.doesNotMatch((await run({ exitCode: 1 })).message, /64Mi/);
});
