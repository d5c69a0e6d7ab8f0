// Tests that a lost call to create a step's Job is resent only if the Job cannot already have run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { writeDeadlineMs } from "../../src/dispatch/execute/context.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { jobOf, grantAccountRights, waitForRunText, startApprovedRun, withRunbooks } from "../support/runbooks.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { faultOnce, isWriteTo } from "../support/scenario-steps.ts";
import { writesOf } from "../support/test-env.ts";

const runbooks = {
  stays: { steps: [{ name: "work", job: jobOf() }] },
  vanishes: { steps: [{ name: "work", job: { spec: { ...jobOf().spec, ttlSecondsAfterFinished: 0 } } }] },
};
const town = await sharedTestEnv({ config: withRunbooks(runbooks) });
grantAccountRights(town);

/** Skips the wait for a call in flight, and no other. */
class ImpatientClock extends JumpClock {
  override wait(ms: number, signal?: AbortSignal): Promise<void> {
    return super.wait(signal === undefined && ms === 2 * writeDeadlineMs ? 0 : ms, signal);
  }
}
await town.startBot({ clock: new ImpatientClock() });

for (const [name, rule, says, jobs] of [
  ["stays", "a step's Job that never arrived is created once", /is done/, 1],
  ["vanishes", "a Job that may have run and gone is not created again", /failed \(run[\s\S]*Outcome unknown/, 0],
] as const)
  test(rule, async () => {
    town.cluster.forgetRequests();
    faultOnce(town.cluster, isWriteTo("jobs"), { reset: true });
    await waitForRunText(town, await startApprovedRun(town, `run ${name}`), says);
    assert.equal(writesOf(town.cluster).filter(({ done }) => done).length, jobs);
  });
