// Tests that the sample cluster deletes what the real controllers delete in test/forecast/judge/.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { at, type JsonObject } from "../../../demo/cluster/json.ts";
import { startFixture } from "./fixture.ts";

const { cluster } = await startFixture();
after(() => cluster.stop());
const { objects } = cluster;

const where = (kind: string, name: string) => ({ kind, name, namespace: kind === "Node" ? "" : "shop" });
const containers = [{ name: "c", image: "c:1" }];

function put(kind: string, name: string, rest: JsonObject = {}, metadata: JsonObject = {}): JsonObject {
  const apiVersion = kind.endsWith("Set") ? "apps/v1" : "v1";
  const place: JsonObject = kind === "Node" ? { name } : { name, namespace: "shop" };
  const made = objects.put({ apiVersion, kind, metadata: { ...place, ...metadata }, ...rest });
  return { apiVersion, kind, name, uid: made.metadata.uid ?? "" };
}

function namesAfter(ms: number, kind: string, prefix: string): readonly string[] {
  cluster.advance(ms);
  return objects.list(kind, "shop").flatMap(({ metadata: { name } }) => (name.startsWith(prefix) ? name : []));
}

function putNode(name: string): void {
  put("Node", name, { status: { conditions: [{ type: "Ready", status: "True" }] } }, { labels: { pool: name } });
}

function keeperSpec(name: string, pod: JsonObject = {}): JsonObject {
  const labels = { app: name };
  return { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers, ...pod } } };
}

test("an object goes with the last of its owners", () => {
  put("ConfigMap", "shared", {}, { ownerReferences: [put("Secret", "one"), put("Secret", "other")] });

  objects.delete(where("Secret", "one"));
  assert.deepEqual(namesAfter(0, "ConfigMap", "shared"), ["shared"]);
  objects.delete(where("Secret", "other"));
  assert.deepEqual(namesAfter(0, "ConfigMap", "shared"), []);
});

test("an object that is given a missing owner goes, unless the owner's kind is unknown", () => {
  const owner = put("Secret", "owner");
  const owners = { present: owner, stale: { ...owner, uid: "old" }, unknown: { ...owner, kind: "Unknown" } };
  for (const [name, reference] of Object.entries(owners)) {
    put("ConfigMap", `given-${name}`);
    objects.edit(where("ConfigMap", `given-${name}`), { metadata: { ownerReferences: [reference] } });
  }
  assert.deepEqual(namesAfter(0, "ConfigMap", "given-"), ["given-present", "given-unknown"]);
});

test("a NoExecute taint evicts pods when their toleration ends, and a DaemonSet leaves the node", () => {
  putNode("tainted");
  const toleration = { key: "repair", operator: "Exists", effect: "NoExecute" };
  const pods = { never: [], always: [toleration], briefly: [{ ...toleration, tolerationSeconds: 100 }] };
  for (const [name, tolerations] of Object.entries(pods))
    put("Pod", `taint-${name}`, { spec: { containers, nodeName: "tainted", tolerations } });
  put("DaemonSet", "taint-daemon", { spec: keeperSpec("daemon", { nodeSelector: { pool: "tainted" } }) });
  assert.equal(namesAfter(2000, "Pod", "taint-").length, 4);

  objects.edit(where("Node", "tainted"), { spec: { taints: [{ key: "repair", effect: "NoExecute" }] } });
  assert.deepEqual(namesAfter(60_000, "Pod", "taint-"), ["taint-always", "taint-briefly"]);
  assert.deepEqual(namesAfter(100_000, "Pod", "taint-"), ["taint-always"]);
});

test("the pods of a deleted node go after 40 seconds, unless it is back", () => {
  for (const name of ["lost", "back"]) {
    putNode(name);
    put("Pod", `on-${name}`, { spec: { containers, nodeName: name } });
    objects.delete(where("Node", name));
  }
  assert.deepEqual(namesAfter(39_000, "Pod", "on-"), ["on-back", "on-lost"]);

  putNode("back");
  assert.deepEqual(namesAfter(1000, "Pod", "on-"), ["on-back"]);
});

for (const [name, whenScaled, whenDeleted, afterScale, afterDeletion] of [
  ["keeps", "Retain", "Retain", 2, 2],
  ["scales", "Delete", "Retain", 1, 1],
  ["deletes", "Retain", "Delete", 2, 0],
] as const)
  test(`a StatefulSet's claims follow whenScaled: ${whenScaled} and whenDeleted: ${whenDeleted}`, () => {
    putNode(name);
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claim }];
    const persistentVolumeClaimRetentionPolicy = { whenScaled, whenDeleted };
    const spec = { ...keeperSpec(name), replicas: 2, volumeClaimTemplates, persistentVolumeClaimRetentionPolicy };
    put("StatefulSet", name, { spec });
    const countClaims = (): number => namesAfter(60_000, "PersistentVolumeClaim", `data-${name}-`).length;
    assert.equal(countClaims(), 2);

    objects.edit(where("StatefulSet", name), { spec: { replicas: 1 } });
    assert.equal(countClaims(), afterScale);
    objects.delete(where("StatefulSet", name));
    assert.equal(countClaims(), afterDeletion);
  });

test("a StatefulSet's pods are numbered from its first ordinal", () => {
  putNode("numbers");
  put("StatefulSet", "numbered", { spec: { ...keeperSpec("numbered"), replicas: 2 } });
  cluster.advance(10_000);

  objects.edit(where("StatefulSet", "numbered"), { spec: { ordinals: { start: 1 } } });
  assert.deepEqual(namesAfter(60_000, "Pod", "numbered-"), ["numbered-1", "numbered-2"]);
  assert.equal(at(objects.get(where("StatefulSet", "numbered")), "status", "readyReplicas"), 2);
});
