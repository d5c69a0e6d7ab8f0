// Tests that a change to or from a zero value, which the API server omits, shows on the card and in the diff.
import assert from "node:assert/strict";
import { test } from "node:test";
import { diffAttachment, planParts } from "../../src/changes/render/request.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { PreviewedChange } from "../../src/core/records/object-change.ts";
import type { Plan } from "../../src/core/records/plan.ts";
import { planChanges } from "../../src/dispatch/plan/drift.ts";
import { sampleRequest } from "../store/samples.ts";

const { plan } = sampleRequest();
const [change] = plan.changes as readonly PreviewedChange[];
assert.ok(change !== undefined);

const withSides = (before: JsonObject, after: JsonObject): Plan => ({
  ...plan,
  changes: [{ ...change, operation: "update", before, after }],
});

const scale = (spec: JsonObject): JsonObject => ({ apiVersion: "autoscaling/v1", kind: "Scale", spec });
const deployment = (spec: JsonObject): JsonObject => ({ apiVersion: "apps/v1", kind: "Deployment", spec });
const container = (fields: JsonObject): JsonObject =>
  deployment({ template: { spec: { containers: [{ name: "sidecar" }, { name: "web", ...fields }] } } });
const env = (fields: JsonObject): JsonObject => container({ env: [{ name: "MODE", ...fields }] });
const mount = (fields: JsonObject): JsonObject =>
  container({
    volumeMounts: [
      { name: "disk", mountPath: "/a" },
      { name: "disk", mountPath: "/b", ...fields },
    ],
  });
const web = "spec.template.spec.containers[web]";

const cases: readonly (readonly [JsonObject, JsonObject, string])[] = [
  [scale({ replicas: 7 }), scale({}), "spec.replicas: 7 → 0"],
  [scale({}), scale({ replicas: 2 }), "spec.replicas: 0 → 2"],
  [deployment({ paused: true }), deployment({}), "spec.paused: true → false"],
  [deployment({}), deployment({ paused: true }), "spec.paused: false → true"],
  [container({ stdin: true }), container({}), `${web}.stdin: true → false`],
  [mount({ readOnly: true }), mount({}), `${web}.volumeMounts[/b].readOnly: true → false`],
  [env({ value: "fast" }), env({}), 'web MODE="" (was fast)'],
  [
    { apiVersion: "v1", kind: "ConfigMap", data: { colour: "red" } },
    { apiVersion: "v1", kind: "ConfigMap", data: { colour: "" } },
    'data.colour: red → ""',
  ],
  // What is left out here is no zero: the server has no such field any more.
  [
    deployment({ strategy: { rollingUpdate: {} }, priority: 1 }),
    deployment({ priority: 1 }),
    'spec.strategy: {"rollingUpdate":{}} → (absent)',
  ],
  [
    { apiVersion: "v1", kind: "ConfigMap", data: { paused: "yes" } },
    { apiVersion: "v1", kind: "ConfigMap", data: {} },
    "data.paused: yes → (absent)",
  ],
  [
    { apiVersion: "ci.example/v1", kind: "Pipeline", spec: { paused: true } },
    { apiVersion: "ci.example/v1", kind: "Pipeline", spec: {} },
    "spec.paused: true → (absent)",
  ],
];

for (const [before, after, line] of cases)
  test(`a card says ${line}`, () => {
    const shown = planParts(withSides(before, after)).flatMap((part) => (part.kind === "code" ? [part.text] : []));
    assert.deepEqual(shown.join("\n").split("\n").slice(1), [`  ${line}`]);
  });

test("the attached diff and the lines of a changed plan say the zero too", () => {
  const toNothing = withSides(scale({ replicas: 7 }), scale({}));
  assert.match(diffAttachment(toNothing, "x")[0]?.text ?? "", /^- {2}replicas: 7\n\+ {2}replicas: 0$/m);
  const changed = planChanges(withSides(scale({ replicas: 7 }), scale({ replicas: 3 })), toNothing);
  assert.match(changed.join("\n"), /spec\.replicas: 7 → 0/);
});
