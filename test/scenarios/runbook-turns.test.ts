// Tests what can come between one runbook step and the next, and between a step's plan and its execution.
import assert from "node:assert/strict";
import { test } from "node:test";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  grantAccountRights,
  jumpWhenIdle,
  noRateLimit,
  replicasOf,
  startApprovedRun,
  waitForRunText,
  withRunbooks,
} from "../support/runbooks.ts";
import { isWriteTo, onRequest, shop } from "../support/scenario-steps.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";

const grow = (name: string) => ({ name, command: `scale ${name} 3`, timeout: "1h" });
const alone = ["moved", "slow"];
const runbooks = {
  ...Object.fromEntries(alone.map((name) => [name, { steps: [grow(name)] }])),
  both: { steps: [grow("first"), grow("second")] },
};
const testEnv = await sharedTestEnv({ config: withRunbooks(runbooks) });
const { cluster } = testEnv;
grantAccountRights(testEnv);
for (const name of [...alone, "first", "second"])
  cluster.objects.put(deployment({ namespace: "shop", name, image: "registry.acme.example/shop/web:v1", replicas: 1 }));
const clock = new JumpClock();
let isDirectoryBroken = false;
await testEnv.startBot({
  clock,
  pace: noRateLimit,
  wrapDirectory: (people) => ({
    ...people,
    person: (userId) => (isDirectoryBroken ? Promise.reject(new Error("a fault")) : people.person(userId)),
  }),
});

/** The run is planned when it is requested and before it starts, so the third dry run is the step's own. */
async function runWith(name: string, afterItsPlan: () => void): Promise<{ text: string; dryRuns: number }> {
  let dryRuns = 0;
  onRequest(cluster, ({ path, query }) => {
    if (!query.has("dryRun") || !path.includes(`/${name}/`)) return;
    dryRuns += 1;
    if (dryRuns === 3) afterItsPlan();
  });
  const text = await waitForRunText(testEnv, await startApprovedRun(testEnv, `run ${name}`), /All steps are done/);
  return { text, dryRuns };
}

test("a step is planned again if its object changed before it got its lock", async () => {
  const { text } = await runWith("moved", () => void cluster.objects.edit(shop("moved"), { spec: { replicas: 2 } }));
  assert.match(text, /from 2 to 3 replicas/);
});

test("a step is planned again if its plan is some seconds old", async () => {
  assert.equal((await runWith("slow", () => clock.jump(6_000))).dryRuns, 5);
});

test("a step's result is stored although planning the next one throws, and the run ends at that one's deadline", async () => {
  onRequest(cluster, (entry) => {
    if (isWriteTo("first")(entry)) isDirectoryBroken = true;
  });
  const id = await startApprovedRun(testEnv, "run both");
  await waitForRunText(testEnv, id, /✓ first/);
  await jumpWhenIdle(testEnv, clock, () => 2 * 3_600_000);
  await waitForRunText(testEnv, id, /“second” failed: It could not start in time/);
  assert.deepEqual([replicasOf(testEnv, "first"), replicasOf(testEnv, "second")], [3, 1]);
});
