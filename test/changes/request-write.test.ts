// Tests what a workload's history keeps of a request of the bot.
import assert from "node:assert/strict";
import { test } from "node:test";
import { toWrite } from "../../src/changes/history/request-write.ts";
import { object, update } from "../dispatch/execute/samples.ts";
import { Stage } from "../dispatch/execute/stage.ts";

test("only a scale to more replicas adds replicas", () => {
  const scale = (replicas) => ({ kind: "Scale", spec: replicas === 0 ? {} : { replicas } });
  const addsReplicas = (from, to) => {
    const { stored } = new Stage({ changes: [{ ...update, before: scale(from), after: scale(to) }], known: "written" });
    return toWrite(stored, object).addsReplicas === true;
  };

  assert.deepEqual([addsReplicas(2, 3), addsReplicas(0, 1)], [true, true]);
  assert.deepEqual([addsReplicas(3, 2), addsReplicas(1, 0)], [false, false]);
});
