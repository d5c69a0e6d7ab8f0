// Tests the search among the values of a release, with a function in place of the chart.
import assert from "node:assert/strict";
import { test } from "node:test";
import { at, type JsonObject, listAt, textAt } from "../../src/core/json/json.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { applyAssignments } from "../../src/kubernetes/locate/assignments.ts";
import type { WantedField } from "../../src/kubernetes/locate/fields.ts";
import { locateValues } from "../../src/kubernetes/locate/release.ts";
import { mergedValues } from "../../src/kubernetes/merge-patch.ts";
import { image, inContainer, noVariable, variable } from "../features/git/locate/layout.ts";

const workload = { group: "apps", kind: "Deployment", namespace: "shop", name: "web" };
const defaults = { image: { repository: "shop/web", tag: "1" }, resources: {} };

function render(given: JsonObject): readonly JsonObject[] {
  const values = mergedValues(defaults, given);
  const container = {
    name: "app",
    image: `${textAt(values, "image", "repository")}:${textAt(values, "image", "tag")}`,
    env: [...listAt(values, "moreEnv"), { name: "PORT", value: "80" }],
    resources: at(values, "resources") ?? null,
  };
  const deployment = (name: string) => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { template: { spec: { containers: [container] } } },
  });
  const job = { ...deployment("migrate"), apiVersion: "batch/v1", kind: "Job" };
  const worker = values.worker === true ? [deployment("worker")] : [];
  return [deployment("web"), ...worker, ...(values.job === true ? [job] : [])];
}

async function valuesFor(values: JsonObject, ...fields: WantedField[]): Promise<JsonObject | string> {
  const found = await locateValues({
    workload,
    fields,
    defaults,
    values,
    templates: ["{{ toYaml .Values.moreEnv }}"],
    objects: render(values),
    render: async (changes) => render(applyAssignments(values, changes)),
  });
  return isRefusal(found) ? `${found.code}: ${found.message}` : applyAssignments(values, found.changes);
}

test("the values of a release get an image, a variable and resources, and lose the last two again", async () => {
  const limit = (value?: string) => inContainer("resources.limits.memory", value);
  const more = { moreEnv: [{ name: "A", value: "007" }], resources: { limits: { memory: "1Gi" } } };
  const tagged = { image: { tag: "1.10" } };
  assert.deepEqual(await valuesFor({}, image("shop/web:1.10"), variable("A", "007"), limit("1Gi")), {
    ...tagged,
    ...more,
  });
  assert.deepEqual(await valuesFor({ ...tagged, ...more }, noVariable("A"), limit()), tagged);
  assert.match(String(await valuesFor(more, limit("1024Mi"))), /^already-so/);
});

test("a worker with the same image follows, and a Job whose pods can't change refuses the tag", async () => {
  assert.deepEqual(await valuesFor({ worker: true }, image("shop/web:2")), { worker: true, image: { tag: "2" } });
  assert.match(String(await valuesFor({ job: true }, image("shop/web:2"))), /pods of Job migrate, which is immutable/);
});

test("Guarantee (git): values are chosen for an edit only if their render differs by that edit and nothing else", async () => {
  assert.match(
    String(await valuesFor({ worker: true }, variable("A", "b"))),
    /moreEnv also changes .* of Deployment worker/,
  );
  assert.match(String(await valuesFor({}, variable("A", "$(PORT)"))), /moreEnv may put it at the wrong place/);
  assert.match(String(await valuesFor({}, noVariable("PORT"))), /^unsupported-strategy: No value of the release/);
  const referring = { moreEnv: [{ name: "URL", value: "http://$(HOST)" }] };
  assert.match(String(await valuesFor(referring, variable("HOST", "a"))), /moreEnv may put it at the wrong place/);
});
