// Tests that the Kubernetes cache stores little, counts correctly and answers from its own data.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import { asClusterName } from "../../../src/core/ids.ts";
import type { JsonObject } from "../../../src/core/json/json.ts";
import type { Kind } from "../../../src/core/kube/kube.ts";
import { WorkloadCache } from "../../../src/integrations/kubernetes/cache.ts";

const now = Date.UTC(2026, 0, 1);
const kind: Kind = {
  group: "apps",
  version: "v1",
  kind: "Deployment",
  resource: "deployments",
  singular: "deployment",
  shortNames: [],
  namespaced: true,
  verbs: [],
  subresources: [],
};

interface Seen {
  readonly name: string;
  readonly namespace: string;
  readonly state: "well" | "pending" | "crashing" | "failed" | "done";
}

function pod({ name, namespace, state }: Seen): JsonObject {
  const phase = { well: "Running", pending: "Pending", crashing: "Running", failed: "Failed", done: "Succeeded" }[
    state
  ];
  const waiting = state === "crashing" ? { waiting: { reason: "CrashLoopBackOff" } } : { running: {} };
  return {
    metadata: {
      name,
      namespace,
      creationTimestamp: "2025-12-31T23:00:00Z",
      labels: { app: "checkout", "pod-template-hash": "5d8f9c7b6" },
      ownerReferences: [{ kind: "ReplicaSet", name: "checkout-5d8f9c7b6", controller: true, uid: "rs" }],
    },
    spec: {
      containers: [
        { name: "app", image: "registry.example/checkout:1", env: [{ name: "PADDING", value: "x".repeat(4_000) }] },
      ],
    },
    status: {
      phase,
      conditions: [
        { type: "Ready", status: state === "well" ? "True" : "False", lastTransitionTime: "2025-12-31T23:50:00Z" },
      ],
      containerStatuses: [
        { name: "app", ready: state === "well", restartCount: state === "crashing" ? 9 : 0, state: waiting },
      ],
    },
  };
}

function warmCache(): { readonly cache: WorkloadCache; readonly pods: ReturnType<WorkloadCache["podSink"]> } {
  const cache = new WorkloadCache(asClusterName("staging"), () => now);
  const pods = cache.podSink();
  const workloads = cache.workloadSink(kind);
  pods.listing();
  pods.listed();
  assert.equal(cache.overview({ kind: "cluster" }), null);
  workloads.listing();
  workloads.put({
    metadata: { name: "checkout", namespace: "shop", uid: "d", generation: 1 },
    spec: { replicas: 2, template: { spec: { containers: [{ image: "registry.example/checkout:1" }] } } },
    status: { observedGeneration: 1, replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2 },
  });
  workloads.listed();
  return { cache, pods };
}

test("troubled pods are told worst first, with how long, and starting ones only after a while", () => {
  const { cache, pods } = warmCache();
  pods.put(pod({ name: "a", namespace: "shop", state: "pending" }));
  pods.put(pod({ name: "b", namespace: "shop", state: "crashing" }));
  pods.put(pod({ name: "c", namespace: "other", state: "failed" }));
  const young = pod({ name: "d", namespace: "shop", state: "pending" });
  pods.put({ ...young, metadata: { ...(young.metadata as JsonObject), creationTimestamp: "2025-12-31T23:59:50Z" } });
  const troubled = cache.overview({ kind: "cluster" })?.troubled ?? [];
  assert.deepEqual(
    troubled.map((one) => [one.name, one.reason, one.restarts, one.sinceMs]),
    [
      ["b", "CrashLoopBackOff", 9, 600_000],
      ["c", "Error", 0, 600_000],
      ["a", "Pending", 0, 3_600_000],
    ],
  );
});

test("an overview is the very same until the server is heard again, and a new one after any change", () => {
  const { cache, pods } = warmCache();
  const scope = { kind: "namespace", namespace: "shop" } as const;
  const first = cache.overview(scope);
  assert.equal(cache.overview(scope), first);
  pods.heard(true);
  const heard = cache.overview(scope);
  assert.notEqual(heard, first);
  pods.put(pod({ name: "late", namespace: "shop", state: "well" }));
  assert.equal(cache.overview(scope)?.pods.total, (heard?.pods.total ?? 0) + 1);
});

test("a workload's overview has its own pods, by the ReplicaSet's name", () => {
  const { cache, pods } = warmCache();
  pods.put(pod({ name: "a", namespace: "shop", state: "well" }));
  pods.put(pod({ name: "a", namespace: "other", state: "well" }));
  const [row] = cache.overview({ kind: "cluster" })?.workloads ?? [];
  assert.ok(row !== undefined);
  const seen = cache.overview({ kind: "workload", object: row.object });
  assert.deepEqual([seen?.pods.total, seen?.workloads], [1, [row]]);
  assert.equal(row.health, "healthy");
});

test("law: after any adds, changes and deletions the counts are those of the pods that are left", async () => {
  const seen = fc.record({
    name: fc.constantFrom("a", "b", "c"),
    namespace: fc.constantFrom("shop", "other"),
    state: fc.constantFrom("well", "pending", "crashing", "failed", "done"),
    deleted: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(seen), (steps) => {
      const { cache, pods } = warmCache();
      const left = new Map<string, Seen>();
      for (const step of steps as readonly (Seen & { readonly deleted: boolean })[]) {
        const key = `${step.namespace}/${step.name}`;
        if (step.deleted) {
          pods.remove(pod(step));
          left.delete(key);
        } else {
          pods.put(pod(step));
          left.set(key, step);
        }
        const unfinished = [...left.values()].filter((one) => one.state !== "done");
        const counts = cache.overview({ kind: "cluster" })?.pods;
        assert.deepEqual(counts, {
          total: unfinished.length,
          ready: unfinished.filter((one) => one.state === "well").length,
          pending: unfinished.filter((one) => one.state === "pending").length,
          failed: unfinished.filter((one) => one.state === "failed").length,
        });
        const shop = cache.overview({ kind: "namespace", namespace: "shop" });
        assert.equal(shop?.pods.total, unfinished.filter((one) => one.namespace === "shop").length);
        const ill = unfinished.filter((one) => one.state !== "well").length;
        assert.equal(cache.overview({ kind: "cluster" })?.troubled.length, ill);
      }
    }),
    { numRuns: 50 },
  );
});

test("ten thousand pods take less than a sixth of the 129 MB that client-node's informer keeps", () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const { cache, pods } = warmCache();
  collect();
  const before = process.memoryUsage().heapUsed;
  pods.listing();
  for (let index = 0; index < 10_000; index++) {
    const state = index % 50 === 0 ? "crashing" : "well";
    const text = JSON.stringify(pod({ name: `checkout-5d8f9c7b6-${index}`, namespace: `team-${index % 40}`, state }));
    pods.put(JSON.parse(text) as JsonObject);
  }
  pods.listed();
  collect();
  const kept = process.memoryUsage().heapUsed - before;
  assert.ok(kept < (129 / 6) * 1_000_000, `${kept} bytes`);
  assert.equal(cache.overview({ kind: "cluster" })?.pods.total, 10_000);
});

test("freshness is that of the stalest watch, of now while all are live, and not known before all was listed", () => {
  let at = now;
  const cache = new WorkloadCache(asClusterName("c"), () => at);
  const sinks = [cache.podSink(), cache.nodeSink()];
  sinks[0]?.listed();
  assert.deepEqual(cache.freshness(), { isWarm: false, asOf: null });
  sinks[1]?.listed();
  at = now + 60_000;
  assert.deepEqual(cache.freshness(), { isWarm: true, asOf: at }, "live watches are as of now");
  sinks[1]?.heard(false);
  assert.deepEqual(cache.freshness(), { isWarm: true, asOf: now });
  sinks[1]?.heard(true);
  assert.deepEqual(cache.freshness(), { isWarm: true, asOf: at });
});
