// Tests finding and removing manifest fields by the paths that the API server uses.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fieldAt, withoutFields } from "../../src/kubernetes/field-path.ts";

const object = {
  data: { "app.yaml": "1", app: { yaml: "2" }, plain: "3" },
  spec: {
    finalizers: ["a", 'b"]'],
    containers: [
      { name: "proxy", image: "p" },
      { name: "app", image: "x", ports: [{ containerPort: 80, protocol: "TCP", name: "web" }] },
    ],
  },
};

const fields: readonly (readonly [string, unknown])[] = [
  [".data.plain", "3"],
  [".data.app.yaml", "1"],
  ['.spec.containers[name="app"].image', "x"],
  ['.spec.containers[name="app"].ports[containerPort=80,protocol="TCP"].name', "web"],
  ['.spec.finalizers[="b\\"]"]', 'b"]'],
  [".spec.containers[0].image", "p"],
  ['.spec.containers[name="gone"].image', undefined],
  [".spec.none", undefined],
];

for (const [field, value] of fields)
  test(`${field} is ${JSON.stringify(value) ?? "nowhere"}`, () => assert.equal(fieldAt(object, field), value));

test("fields are taken out, and whatever else stands beside them stays", () => {
  const left = withoutFields(object, [".data.app.yaml", '.spec.containers[name="app"].image', ".spec.none"]);
  assert.equal(fieldAt(left, '.spec.containers[name="app"].image'), undefined);
  assert.equal(fieldAt(left, '.spec.containers[name="app"].ports[containerPort=80,protocol="TCP"].name'), "web");
  assert.deepEqual(left.data, { app: { yaml: "2" }, plain: "3" });
  assert.equal(object.data["app.yaml"], "1");
});
