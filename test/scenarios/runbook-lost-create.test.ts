// Tests that a lost call to create a step's Job is resent only if the Job cannot already have run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { writeDeadlineMs } from "../../src/dispatch/execute/context.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { grantAccountRights, jobOf, startApprovedRun, waitForRunText, withRunbooks } from "../support/runbooks.ts";
import { faultOnce, isWriteTo } from "../support/scenario-steps.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writesOf } from "../support/test-env.ts";

const runbooks = {
  stays: { steps: [{ name: "work", job: jobOf() }] },
  vanishes: { steps: [{ name: "work", job: { spec: { ...jobOf().spec, ttlSecondsAfterFinished: 0 } } }] },
};
const testEnv = await sharedTestEnv({ config: withRunbooks(runbooks) });
grantAccountRights(testEnv);

/** Skips the wait for a call in flight, which counts from the loss of its answer. */
class ImpatientClock extends JumpClock {
  override wait(ms: number, signal?: AbortSignal): Promise<void> {
    const isForCall = signal === undefined && ms > writeDeadlineMs && ms <= 2 * writeDeadlineMs;
    return super.wait(isForCall ? 0 : ms, signal);
  }
}
await testEnv.startBot({ clock: new ImpatientClock() });

for (const [name, rule, says, jobs] of [
  ["stays", "a step's Job that never arrived is created once", /is done/, 1],
  ["vanishes", "a Job that may have run and gone is not created again", /failed \(run[\s\S]*Outcome unknown/, 0],
] as const)
  test(rule, async () => {
    testEnv.cluster.forgetRequests();
    faultOnce(testEnv.cluster, isWriteTo("jobs"), { reset: true });
    await waitForRunText(testEnv, await startApprovedRun(testEnv, `run ${name}`), says);
    assert.equal(writesOf(testEnv.cluster).filter(({ done }) => done).length, jobs);
  });
