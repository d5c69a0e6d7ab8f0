// Tests whether a pod gets a given key of a Secret or a ConfigMap.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readsAnyKey } from "../../src/kubernetes/relations/references.ts";

const podWith = (container: object) => ({ spec: { containers: [{ name: "app", ...container }] } });

for (const [resource, field, otherResource] of [
  ["secrets", "secret", "configmaps"],
  ["configmaps", "configMap", "secrets"],
] as const) {
  test(`a variable from one of the ${resource} reads only its key of that object`, () => {
    const pod = podWith({ env: [{ name: "URL", valueFrom: { [`${field}KeyRef`]: { name: "db", key: "url" } } }] });

    assert.equal(readsAnyKey(pod, { resource, name: "db" }, ["user", "url"]), true);
    assert.equal(readsAnyKey(pod, { resource, name: "db" }, ["user"]), false);
    assert.equal(readsAnyKey(pod, { resource, name: "mail" }, ["url"]), false);
    assert.equal(readsAnyKey(pod, { resource: otherResource, name: "db" }, ["url"]), false);
  });

  test(`envFrom reads every key of one of the ${resource}`, () => {
    const pod = podWith({ envFrom: [{ [`${field}Ref`]: { name: "db" } }] });
    assert.equal(readsAnyKey(pod, { resource, name: "db" }, ["user"]), true);
  });
}

test("a mount of one file of a ConfigMap reads only that key", () => {
  const { spec } = podWith({ volumeMounts: [{ name: "files", mountPath: "/etc/url", subPath: "url" }] });
  const pod = { spec: { ...spec, volumes: [{ name: "files", configMap: { name: "db" } }] } };

  assert.equal(readsAnyKey(pod, { resource: "configmaps", name: "db" }, ["url"]), true);
  assert.equal(readsAnyKey(pod, { resource: "configmaps", name: "db" }, ["user"]), false);
});
