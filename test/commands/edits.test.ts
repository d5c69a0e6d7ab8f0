// Tests the calls that edits become in the cluster. Waiting requests are bound to these bytes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { changeForEdits } from "../../src/commands/cluster/edits/call.ts";
import { editDraft } from "../../src/commands/cluster/edits/draft.ts";
import type { Json, JsonObject } from "../../src/core/json/json.ts";
import { type FieldPath, invertEdits, podSpecPath } from "../../src/core/records/edit.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { applyEdits, editsBetween, editsByManifest, valueAt } from "../../src/kubernetes/edits.ts";

const app: FieldPath = [...podSpecPath, "containers", { name: "app" }];
const [a, b] = [
  { name: "A", value: "1" },
  { name: "B", value: "2" },
];
const workload = (container: JsonObject): JsonObject => ({
  spec: { template: { spec: { containers: [{ name: "proxy" }, { name: "app", image: "app:1", ...container }] } } },
});
const pointer = "/spec/template/spec/containers/1";
const isApp = { op: "test", path: `${pointer}/name`, value: "app" };

function bodyFor(
  object: JsonObject,
  wanted: readonly (readonly [FieldPath, Json | undefined])[],
  group = "apps",
): Json {
  const ref = { kind: { group, version: "v1", resource: "things", namespaced: true }, namespace: "shop", name: "web" };
  const edits = wanted.map(([path, after]) => ({ path, before: valueAt(object, path), after }));
  return changeForEdits({ object, ref } as never, edits).call.body;
}

test("a value is replaced by kubectl's patch, and by a JSON patch in a custom kind", () => {
  const wanted = [[[...app, "image"], "app:2"]] as const;
  assert.equal(
    JSON.stringify(bodyFor(workload({}), wanted)),
    '{"spec":{"template":{"spec":{"containers":[{"name":"app","image":"app:2"}]}}}}',
  );
  assert.deepEqual(bodyFor(workload({}), wanted, "argoproj.io"), [
    isApp,
    { op: "add", path: `${pointer}/image`, value: "app:2" },
  ]);
  assert.deepEqual(bodyFor({ spec: { maxReplicas: 3 } }, [[["spec", "maxReplicas"], 9]], "autoscaling"), {
    spec: { maxReplicas: 9 },
  });
});

test("what is added or removed goes into a merge patch, with a new item at the end of its list", () => {
  const variable = (name: string, value?: Json) => [[...app, "env", { name }], value] as const;
  assert.deepEqual(bodyFor(workload({ env: [a] }), [variable("B", b)]), workload({ env: [a, b] }));
  assert.deepEqual(bodyFor(workload({ env: [a, b] }), [variable("A"), variable("B")]), workload({}));
  assert.deepEqual(
    bodyFor(workload({}), [[[...app, "resources", "limits", "memory"], "1Gi"]]),
    workload({ resources: { limits: { memory: "1Gi" } } }),
  );
  const keys = [
    [["data", "old"], undefined],
    [["data", "new"], "3"],
  ] as const;
  assert.deepEqual(bodyFor({ data: { old: "1", kept: "2" } }, keys, ""), { data: { old: null, new: "3" } });
});

test("the edits between two objects lead from one to the other, and their inverse leads back", () => {
  const objects = [{}, { env: [a] }, { env: [{ ...a, value: "3" }, b], args: ["x"] }, { args: ["y", "z"] }].map(
    workload,
  );
  for (const from of objects)
    for (const to of objects) {
      const edits = editsBetween(from, to);
      assert.deepEqual([applyEdits(from, edits), applyEdits(to, invertEdits(edits))], [to, from]);
    }
});

test("defaults, empty values and another spelling of a quantity are no difference from a manifest", () => {
  const stored = workload({ imagePullPolicy: "Always", resources: { limits: { cpu: "500m" } } });
  const manifest = workload({ image: "app:2", tty: false, env: [], resources: { limits: { cpu: 0.5 }, requests: {} } });
  assert.deepEqual(editsByManifest(stored, manifest, []), [
    { path: [...app, "image"], before: "app:1", after: "app:2" },
  ]);
});

test("an edit may add a variable, and is refused inside a container that the cluster or the owner lacks", () => {
  const kind = { group: "apps", version: "v1", kind: "Deployment", resource: "deployments", namespaced: true };
  const ref = { cluster: "production", kind, namespace: "shop", name: "web" };
  const live = { ref, object: { metadata: { name: "web" }, ...workload({}) } };
  const undo = () => ({ invocation: { verb: "set", args: {} }, says: "Set it again" });
  const answerTo = (path: FieldPath, after: Json, declared?: JsonObject): string => {
    const parts = { live, wanted: [{ path, after }], title: () => "planned", undo, alreadySo: "" };
    const planned = editDraft(parts as never, { declared: declared && { object: declared } } as never);
    return isRefusal(planned) ? `${planned.message} ${planned.hint}` : planned.title;
  };
  const variable: FieldPath = ["env", { name: "A" }];
  const missing: FieldPath = [...podSpecPath, "containers", { name: "web" }];
  assert.equal(answerTo([...app, ...variable], a), "planned");
  assert.match(answerTo([...missing, ...variable], a), /has no container “web”\. Its containers: proxy, app$/);
  assert.match(answerTo([...missing, "tty"], true), /has no container “web”/);
  const withoutApp = applyEdits(live.object, [{ path: app, after: undefined }]);
  assert.match(answerTo([...app, ...variable], a, withoutApp), /^In Git or Helm, .* “app”\. Its containers: proxy$/);
});
