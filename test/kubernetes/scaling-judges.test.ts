// Tests when an autoscaler has taken its bounds and when a claim has grown, on statuses as their controllers write them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { autoscalerJudge } from "../../src/kubernetes/judges/autoscaler.ts";
import { expanded } from "../../src/kubernetes/judges/expanded.ts";

const condition = (type: string, status: string, reason = "", message = "") => ({ type, status, reason, message });
const able = condition("AbleToScale", "True");
const limited = (reason: string) => [able, condition("ScalingLimited", "True", reason)];
const inactive = (reason: string) => [able, condition("ScalingActive", "False", reason, "no metrics")];

test("Guarantee (execution): An autoscaler's status from before its new bounds does not count as done", () => {
  const spec = { scaleTargetRef: { name: "web" }, minReplicas: 4, maxReplicas: 9 };
  for (const [status, expected, says] of [
    [{ desiredReplicas: 5, conditions: [able] }, {}, /^succeeded .*from 4 to 9, and asks for 5 now\.$/],
    [{ desiredReplicas: 3, conditions: [able] }, {}, /^running .*still reports 3 replicas/],
    [{ desiredReplicas: 10, conditions: [able] }, {}, /^running/],
    [{ desiredReplicas: 5 }, {}, /^running/],
    [{ desiredReplicas: 6, conditions: limited("TooManyReplicas") }, {}, /^running/],
    [{ desiredReplicas: 9, conditions: limited("TooManyReplicas") }, {}, /^succeeded/],
    [{ desiredReplicas: 6, conditions: limited("TooFewReplicas") }, {}, /^running/],
    [
      { desiredReplicas: 0, currentReplicas: 4, conditions: inactive("FailedGetResourceMetric") },
      {},
      /^succeeded .*no metrics/,
    ],
    [{ desiredReplicas: 5, currentReplicas: 3, conditions: inactive("FailedGetResourceMetric") }, {}, /^running/],
    [{ conditions: inactive("ScalingDisabled") }, {}, /^succeeded .*stays at 0/],
    [{ conditions: inactive("ScalingDisabled") }, { wakes: true }, /^running/],
    [
      { desiredReplicas: 5, conditions: [condition("AbleToScale", "False", "", "denied")] },
      {},
      /^running .*can't scale web: denied/,
    ],
    [{ desiredReplicas: 5, conditions: [able] }, { max: 20 }, /^failed Somebody changed/],
    [{ desiredReplicas: 5, conditions: [able] }, { max: 20, byKeda: true }, /^running .*Does KEDA run/],
  ]) {
    const { kind, message, waitLimit } = autoscalerJudge.read({ spec, status }, { min: 4, max: 9, ...expected });
    assert.match(`${kind} ${waitLimit?.message ?? message}`, says, JSON.stringify(status));
  }
});

test("Guarantee (execution): An expansion is done only when the claim has the capacity", () => {
  const at = (storage: string, state: string, ...types: string[]) => ({
    allocatedResources: { storage },
    allocatedResourceStatuses: { storage: state },
    conditions: ["Resizing", ...types].map((type) => condition(type, "True", "", "too large")),
  });
  for (const [status, says, storage = "20Gi"] of [
    [{ capacity: { storage: "20480Mi" } }, /^succeeded/],
    [{ capacity: { storage: "32Gi" } }, /^succeeded The claim data has 32Gi now/],
    [{ capacity: { storage: "20G" } }, /^running No driver has begun/],
    [at("20Gi", "ControllerResizeInProgress"), /^running The claim data is growing to 20Gi/],
    [at("20Gi", "NodeResizePending", "FileSystemResizePending"), /^running The disk .* restart that pod/],
    [at("20Gi", "ControllerResizeInProgress", "ControllerResizeError"), /^running .*too large\. It tries again/],
    [
      at("20Gi", "ControllerResizeInfeasible", "ControllerResizeError"),
      /^failed .*too large\. Expand it .* above 10Gi/,
    ],
    [at("20Gi", "NodeResizeInfeasible", "FileSystemResizePending", "NodeResizeError"), /^failed .*look at the node/],
    [at("90Gi", "ControllerResizeInfeasible", "ControllerResizeError"), /^running The claim data is growing/],
    [{}, /^failed Somebody set data to 15Gi/, "15Gi"],
  ]) {
    const claim = {
      metadata: { name: "data" },
      spec: { resources: { requests: { storage } } },
      status: { capacity: { storage: "10Gi" }, ...status },
    };
    const { kind, message, waitLimit } = expanded.read(claim, { size: "20Gi" });
    assert.match(`${kind} ${waitLimit?.message ?? message}`, says, JSON.stringify(status));
  }
});
