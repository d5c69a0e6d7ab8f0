// Tests that the judge finds a wrong forecast, since it could otherwise pass everything.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import type { Forecast } from "./plan.ts";
import { judge, type Trial } from "./verdict.ts";

function make(kind: string, name: string, owner?: string, rest: JsonObject = {}): JsonObject {
  const ownerReferences = owner === undefined ? [] : [{ uid: `uid-${owner}`, controller: true }];
  const labels = { "kubernetes.io/service-name": "door" };
  return { kind, metadata: { name, uid: `uid-${name}`, ownerReferences, labels }, ...rest };
}

const node = make("Node", "one");
const workload = make("StatefulSet", "web");
const pod = make("Pod", "web-0", "web", { spec: { nodeName: "one" }, status: { phase: "Running" } });
const slice = make("EndpointSlice", "door-1", "door", { endpoints: [{ conditions: { ready: true } }] });
const before = [node, workload, pod, make("Service", "door"), slice];

function judgeLoss(lost: readonly JsonObject[], said: Partial<Forecast>, more: Partial<Trial> = {}) {
  const forecast = { deleted: [], replaced: [], emptied: [], unknowns: [], ...said };
  const after = before.filter((object) => !lost.includes(object));
  return judge({ before, after, target: workload, isDeletion: false, forecast, ...more });
}

test("a lost pod and an emptied Service are misses unless they are named", () => {
  const silent = judgeLoss([pod, slice], {});
  assert.deepEqual([silent.isMiss, silent.unnamed], [true, ["Pod/web-0 deleted", "Service/door emptied"]]);

  const named = judgeLoss([pod, slice], { replaced: ["StatefulSet/web"], emptied: ["Service/door"] });
  assert.deepEqual([named.isMiss, named.falseAlarms], [false, []]);
});

test("each named loss that does not happen is a false alarm", () => {
  const verdict = judgeLoss([], { deleted: ["Pod/web-0"], replaced: ["StatefulSet/web"], emptied: ["Service/door"] });
  assert.deepEqual(verdict.falseAlarms, ["Pod/web-0 deleted", "StatefulSet/web replaced", "Service/door emptied"]);
});

test("an unknown covers a loss, but not the pods of a deleted node", () => {
  const said = { unknowns: ["The bot can't tell."] };
  assert.equal(judgeLoss([pod], said).isMiss, false);
  assert.equal(judgeLoss([node, pod], said, { target: node, isDeletion: true }).isMiss, true);
});

test("an eviction is harm, and a workload's own replacement of a pod is not", () => {
  assert.equal(judgeLoss([pod], {}, { target: node }).isHarmful, true);
  assert.equal(judgeLoss([pod], {}).isHarmful, false);
});
