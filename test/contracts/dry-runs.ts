// What a planning makes of a write between its read and its dry run, on the sample cluster and on a real one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { mergePatch } from "../../src/changes/drafts/change.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { collectionPath, pathOf } from "../../src/core/kube/kube.ts";
import type { Cluster } from "../../src/core/ports/clusters.ts";
import type { Ports } from "../../src/core/ports/index.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { ReadsOnce } from "../../src/dispatch/plan/reads-once.ts";
import type { ContractCluster } from "./clusters.ts";

const labels = { app: "raced" };
const template = { metadata: { labels }, spec: { containers: [{ name: "app", image: "app:1" }] } };
const manifests = {
  statefulsets: {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    spec: { replicas: 0, serviceName: "raced", selector: { matchLabels: labels }, template },
  },
  secrets: { apiVersion: "v1", kind: "Secret", data: { key: btoa("first-value") } },
} as const;

const label = (key: string): JsonObject => ({ metadata: { labels: { [key]: "yes" } } });
const replicas = (count: number): JsonObject => ({ spec: { replicas: count } });

/** What somebody else writes, to which resource, how the planning has read it, and whether it must start over. */
const races = [
  [{ status: { collisionCount: 7 } }, "statefulsets", "get", false],
  [{ status: { collisionCount: 7 } }, "statefulsets", "list", false],
  [{ status: { collisionCount: 7 } }, "statefulsets", "scale", false],
  [label("theirs"), "statefulsets", "get", true],
  [label("theirs"), "statefulsets", "list", true],
  [replicas(1), "statefulsets", "scale", true],
  [{ data: { key: btoa("other-value") } }, "secrets", "get", true],
] as const;

export function dryRunsContract(open: () => Promise<ContractCluster>): void {
  test("Guarantee (execution): Another's write between a plan's read and its dry run is in no plan, and a new status delays none", async (t) => {
    const { cluster, namespace, send, close } = await open();
    t.after(close);
    for (const [index, [theirs, resource, how, isOutdated]] of races.entries()) {
      const kind = await cluster.kindOf(resource);
      assert.ok(!isRefusal(kind));
      const ref = { cluster: cluster.info.name, kind, namespace, name: `raced-${index}` };
      await send("POST", collectionPath(kind, namespace), { ...manifests[resource], metadata: { name: ref.name } });
      const [path, body] = how === "scale" ? [pathOf(ref, how), replicas(2)] : [pathOf(ref), label("ours")];
      const call = { method: "PATCH", path, query: {}, contentType: mergePatch, body, guard: "body-metadata" } as const;
      const read = (view: Cluster) =>
        how === "list"
          ? view.list({ kind, namespace, limit: 50 })
          : how === "get"
            ? view.read(ref)
            : view.readSub(ref, how);
      // A runbook keeps a cache behind that of each planning.
      const behind = new ReadsOnce().through({ clusters: { get: () => cluster } } as unknown as Ports);
      const plan = async (meanwhile?: () => Promise<unknown>) => {
        const reads = new ReadsOnce();
        const view = reads.through(behind).clusters.get(ref.cluster) ?? assert.fail();
        await read(view);
        await meanwhile?.();
        await read(view);
        return [isRefusal(await view.preview(call)), reads.wasCleared];
      };
      const target = pathOf(ref, "status" in theirs ? "status" : undefined);
      const write = async () => assert.equal((await send("PATCH", target, theirs, mergePatch)).status, 200);
      assert.deepEqual(await plan(write), [isOutdated, isOutdated], ref.name);
      assert.deepEqual(await plan(), [false, false], ref.name);
    }
  });
}
