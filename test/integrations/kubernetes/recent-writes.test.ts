// Tests that the log of writes names fields and managers as managedFields allow, and stays small.
import assert from "node:assert/strict";
import { test } from "node:test";
import { deployment } from "../../../demo/cluster/seed/workload.ts";
import { changedFields, formatPath, hashFields } from "../../../src/integrations/kubernetes/recent/fields.ts";
import { RecentChanges } from "../../../src/integrations/kubernetes/recent/recent.ts";
import { HandClock } from "../../support/hand-clock.ts";

const made = (more = {}) => deployment({ namespace: "shop", name: "api", image: "api:v1", env: { A: "1" }, ...more });
const container = "spec.template.spec.containers[api]";

test("changed, added and removed fields are found from hashes of less than a kilobyte", () => {
  const before = hashFields(made());
  const paths = (more) => changedFields(before, made(more)).map(({ path, how }) => `${how} ${formatPath(path)}`);
  assert.ok(before.byteLength < 1_000);
  assert.deepEqual(paths({}), []);
  assert.deepEqual(paths({ image: "api:v2", replicas: 5 }), ["set spec.replicas", `set ${container}.image`]);
  assert.deepEqual(paths({ env: { B: "1" } }), [`removed ${container}.env`, `set ${container}.env[B]`]);
  assert.deepEqual(paths({ annotations: { "a.b/c": "d" } }), ["set metadata.annotations[a.b/c]"]);
});

function watchedConfigMaps() {
  const clock = new HandClock();
  const recent = new RecentChanges(() => clock.now());
  const sink = recent.settingSink("ConfigMap");
  sink.listing();
  sink.listed();
  let version = 0;
  const put = (name: string, manager: string, keys: readonly string[], at = clock.now()) => {
    const fieldsV1 = { "f:data": Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) };
    const managedFields = [{ manager, time: new Date(at).toISOString(), fieldsV1 }];
    version += 1;
    sink.put({ metadata: { namespace: "shop", name, resourceVersion: String(version), managedFields } });
  };
  return { clock, put, writes: () => recent.seen({ since: 0, namespace: null, writes: true }).changes };
}

test("a new version alone is no write, and a removed key is one without a manager", () => {
  const { clock, put, writes } = watchedConfigMaps();
  const first = clock.now();
  put("settings", "kustomize-controller", ["a", "b"]);
  clock.advance(60_000);
  put("settings", "kustomize-controller", ["a", "b"], first);
  assert.deepEqual(writes(), []);
  put("settings", "kustomize-controller", ["a"], first);
  assert.deepEqual(
    writes().map(({ what, by }) => [what, by]),
    [["changed", null]],
  );
});

test("the log is bounded, and an object that is written all the time pushes out no other", () => {
  const { clock, put, writes } = watchedConfigMaps();
  put("rare", "kubectl-edit", ["a"]);
  for (let index = 0; index < 2_100; index += 1) {
    clock.advance(1_000);
    put("busy", "some-app", ["a"]);
  }
  assert.equal(writes().length, 51);
  for (let index = 0; index < 2_100; index += 1) put(`made-${index}`, "some-app", ["a"]);
  assert.equal(writes().length, 2_000);
});
