// Tests how long the bot waits for the Spark Operator, depending on its progress.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import type { Cluster } from "../../src/core/ports/clusters.ts";
import { watchStatus } from "../../src/dispatch/execute/watch-status.ts";
import { sparkJudge } from "../../src/kubernetes/judges/spark.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { kind } from "./clusters.ts";

const expected = { name: "rollup", until: "completed", from: "old" };
const object = {
  cluster: "production",
  kind: kind("sparkapplications", "sparkoperator.k8s.io", { kind: "SparkApplication", shortNames: [] }),
  namespace: "data",
  name: "rollup",
  uid: "",
};

/** Each state is seen at once, and then nothing more for so many minutes. */
async function after(minutes: number, ...states: readonly (readonly [state: string, submissionID: string])[]) {
  const [clock, leaving] = [new JumpClock(), new AbortController()];
  const follow: Cluster["follow"] = (_goal, signal, progress) => {
    for (const [state, submissionID] of states)
      progress(sparkJudge.read({ status: { submissionID, applicationState: { state } } }, expected));
    return new Promise((end) => signal.addEventListener("abort", () => end({ kind: "aborted", message: "followed" })));
  };
  const goal = { kind: "status", object, judge: sparkJudge.name, expected } as const;
  const outcome = watchStatus({ follow }, goal, { clock, signal: leaving.signal, progress: () => undefined });
  clock.jump(minutes * 60_000);
  await setImmediate();
  leaving.abort();
  return (await outcome).message;
}

test("an operator has 5 minutes to begin, 20 to submit, and then the run has its hours", async () => {
  const [unseen, begun] = [
    ["FAILED", "old"],
    ["PENDING_RERUN", "old"],
  ] as const;
  assert.equal(await after(4, unseen), "followed");
  assert.match(await after(5, unseen), /has not picked the change up within 5 minutes\. The state is FAILED/);
  assert.equal(await after(19, unseen, begun), "followed");
  assert.match(await after(20, unseen, begun), /has not gone on within 20 minutes/);
  assert.equal(await after(300, unseen, begun, ["RUNNING", "new"]), "followed");
});
