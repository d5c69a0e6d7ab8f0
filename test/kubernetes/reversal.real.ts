// Lets a real API server confirm each change that the bot takes for one-way: it accepts it, and refuses the way back.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { type JsonObject, listAt, textAt } from "../../src/core/json/json.ts";
import type { Locator } from "../../src/core/kube/kube.ts";
import { judgeReversal } from "../../src/kubernetes/reversal.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { openApi } from "../forecast/judge/api.ts";

const namespace = "one-way";
const cluster = await startTestCluster();
const api = openApi(cluster);
await createNamespace(cluster, namespace);

const made: string[] = [];
after(async () => {
  for (const path of made) await api.send("DELETE", path);
  await api.close();
  await cluster.stop();
});

const merge = (path: string, patch: JsonObject) => api.send("PATCH", path, patch, "application/merge-patch+json");

const collections: Readonly<Record<string, string>> = {
  ConfigMap: `/api/v1/namespaces/${namespace}/configmaps`,
  Secret: `/api/v1/namespaces/${namespace}/secrets`,
  Pod: `/api/v1/namespaces/${namespace}/pods`,
  PersistentVolumeClaim: `/api/v1/namespaces/${namespace}/persistentvolumeclaims`,
  PersistentVolume: "/api/v1/persistentvolumes",
  Node: "/api/v1/nodes",
  StorageClass: "/apis/storage.k8s.io/v1/storageclasses",
  CustomResourceDefinition: "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
};

async function create(kind: string, fields: JsonObject, name = `one-way-${made.length}`): Promise<string> {
  await api.send("POST", collections[kind], { metadata: { name }, ...fields });
  const path = `${collections[kind]}/${name}`;
  made.push(path);
  return path;
}

async function assertOneWay(kind: string, path: string, patch: JsonObject, refusal: RegExp): Promise<void> {
  const before = await api.send("GET", path);
  const changed = await merge(path, patch);

  const group = textAt(before, "apiVersion").split("/").at(-2) ?? "";
  const object = { kind: { kind, group, resource: path.split("/").at(-2) }, name: "it" } as Locator;
  assert.equal(judgeReversal({ object, before, after: changed }).kind, "refused");

  const back = Object.keys(patch).map((key) => ({ op: "add", path: `/${key}`, value: before[key] ?? null }));
  await assert.rejects(api.send("PATCH", path, back, "application/json-patch+json"), refusal);
}

const size = (storage: string) => ({ resources: { requests: { storage } } });
const claim = { accessModes: ["ReadWriteOnce"], ...size("1Gi") };
const volume = { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, hostPath: { path: "/one-way" } };
const zone = { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: "zone", operator: "Exists" }] }] } };
// The gate keeps it from being scheduled.
const pod = { containers: [{ name: "app", image: "app:1" }], schedulingGates: [{ name: "a" }, { name: "b" }] };
const node = { unschedulable: true };
const version = (name: string, storage: boolean) => ({
  name,
  storage,
  served: true,
  schema: { openAPIV3Schema: { type: "object" } },
});

for (const [kind, spec, change, refusal] of [
  ["Node", node, { podCIDR: "10.99.0.0/24", podCIDRs: ["10.99.0.0/24"] }, /may not change podCIDR/],
  ["Node", node, { providerID: "test://one" }, /may not change providerID/],
  ["PersistentVolumeClaim", { ...claim, storageClassName: "none" }, { volumeName: "none" }, /spec is immutable/],
  ["PersistentVolumeClaim", { ...claim, volumeName: "none" }, { storageClassName: "none" }, /spec is immutable/],
  ["PersistentVolume", { ...volume, storageClassName: "unused" }, { nodeAffinity: zone }, /nodeAffinity.*immutable/],
  ["Pod", pod, { activeDeadlineSeconds: 600 }, /from a positive integer to nil/],
  ["Pod", { ...pod, activeDeadlineSeconds: 600 }, { activeDeadlineSeconds: 300 }, /less than or equal to previous/],
  ["Pod", pod, { schedulingGates: [{ name: "a" }] }, /only deletion is allowed/],
] as const)
  test(`a ${kind} keeps ${JSON.stringify(change)}`, async () =>
    assertOneWay(kind, await create(kind, { spec }), { spec: change }, refusal));

for (const kind of ["ConfigMap", "Secret"])
  test(`a ${kind} stays immutable`, async () =>
    assertOneWay(kind, await create(kind, {}), { immutable: true }, /field is immutable/));

test("a pod keeps a toleration", async () => {
  const path = await create("Pod", { spec: pod });
  const present = listAt(await api.send("GET", path), "spec", "tolerations");
  const tolerations = [...present, { key: "spot", operator: "Exists" }];
  await assertOneWay("Pod", path, { spec: { tolerations } }, /existing toleration can not be modified/);
});

test("a claim keeps its larger size", async () => {
  await create("StorageClass", { provisioner: "one-way.example/none", allowVolumeExpansion: true }, "one-way");
  await create("PersistentVolume", { spec: { ...volume, storageClassName: "one-way" } });
  const path = await create("PersistentVolumeClaim", { spec: { ...claim, storageClassName: "one-way" } });
  await until({ what: "the binding", withinMs: 60_000 }, async () =>
    textAt(await api.send("GET", path), "status", "phase") === "Bound" ? true : undefined,
  );
  await assertOneWay("PersistentVolumeClaim", path, { spec: size("2Gi") }, /can not be less than/);
});

test("a definition keeps the version that it stores", async () => {
  const kind = "CustomResourceDefinition";
  const names = { kind: "Valve", plural: "valves" };
  const spec = { group: "one-way.example", scope: "Namespaced", names, versions: [version("v1", true)] };
  const path = await create(kind, { spec }, "valves.one-way.example");
  await assertOneWay(kind, path, { spec: { versions: [version("v1", false), version("v2", true)] } }, /storedVersions/);
});
