// Tests which nodes accept new pods.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import { takesPods } from "../../src/kubernetes/nodes.ts";

const node = (spec: JsonObject, ready = "True"): JsonObject => ({
  spec,
  status: { conditions: [{ type: "Ready", status: ready }] },
});
const tainted = (effect: string) => node({ taints: [{ key: "a", effect }] });

test("a node takes pods when it is ready and neither cordoned nor tainted against them", () => {
  for (const open of [node({}), node({ unschedulable: false }), tainted("PreferNoSchedule")])
    assert.ok(takesPods(open), JSON.stringify(open));
  const closed = [node({}, "Unknown"), node({ unschedulable: true }), tainted("NoSchedule"), tainted("NoExecute"), {}];
  for (const one of closed) assert.ok(!takesPods(one), JSON.stringify(one));
});
