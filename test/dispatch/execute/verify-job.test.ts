// Tests what is said of a manifest's Job, and when its end is stored because the cluster deletes the Job.
import assert from "node:assert/strict";
import { test } from "node:test";
import { verifyJob } from "../../../src/dispatch/execute/verify-job.ts";
import { creation, forbidden } from "./samples.ts";
import { Stage, settled } from "./stage.ts";

const kind = { ...creation.object.kind, group: "batch", kind: "Job", resource: "jobs", singular: "job" };
const object = { ...creation.object, kind, name: "migrate" };

const jobWith = (...types: readonly string[]) => ({
  metadata: { name: "migrate" },
  spec: { selector: { matchLabels: { job: "migrate" } } },
  status: { conditions: types.map((type) => ({ type, status: "True", reason: "BackoffLimitExceeded" })) },
});
const [running, succeeded, failed] = [jobWith(), jobWith("Complete"), jobWith("Failed")];
const crashed = { status: { containerStatuses: [{ name: "app", state: { terminated: { exitCode: 3 } } }] } };

function staged(ttlSecondsAfterFinished?: number, request = {}): Stage {
  const change = { ...creation, object, after: { spec: { ttlSecondsAfterFinished } } };
  return new Stage({ changes: [change], known: "written", request });
}

/** The cluster shows `job`, if there is one, and then ends its watch as `ends`. */
async function verify(at: Stage, job: object | null, ends: string, pods = { items: [crashed] }): Promise<string> {
  const follow = async (_goal, _signal, _progress, seen) => {
    if (job !== null) seen(job);
    await settled();
    return { kind: ends, message: "The cluster says so." };
  };
  const cluster = { follow, kindOf: async () => ({}), list: async () => pods };
  const watch = { request: at.stored, signal: new AbortController().signal };
  const outcome = await verifyJob(at.acting.deps, cluster, { kind: "complete", object }, watch);
  return `${outcome.kind}: ${outcome.message}`;
}

test("a failed Job is reported with the exit of its last pod, if its pods can be listed", async () => {
  assert.match(await verify(staged(), failed, "failed"), /^failed: .*Its container app exited with code 3\. Its log/);
  assert.match(await verify(staged(), failed, "failed", forbidden), /^failed: .*BackoffLimitExceeded\. Its log/);
});

test("a Job that is gone before its end was seen has failed, unless its TTL may have removed it", async () => {
  for (const job of [null, running]) {
    assert.equal(await verify(staged(), job, "failed"), "failed: The cluster says so.");
    assert.match(await verify(staged(0), job, "failed"), /^aborted: Job migrate is gone, and the bot did not see/);
  }
});

test("a watch that is ended says nothing about the Job's end, and stores none", async () => {
  for (const job of [running, succeeded]) {
    const at = staged(0);
    assert.deepEqual([await verify(at, job, "aborted"), at.transactions], ["aborted: The cluster says so.", 0]);
  }
});

test("a Job that ends just as the bot gives it up counts as ended", async () => {
  const at = staged();
  at.acting.deps.clock.wait = async () => undefined;
  assert.match(await verify(at, succeeded, "reached"), /^reached: Job migrate succeeded/);
});

test("the end of a Job with a TTL is still known after the cluster has deleted the Job", async () => {
  const at = staged(0);
  const end = await verify(at, succeeded, "reached");
  assert.match(end, /^reached: Job migrate succeeded/);
  assert.equal(await verify(at, null, "failed"), end);
});

for (const [what, ttl, request] of [
  ["that the cluster keeps", undefined, {}],
  ["whose request has ended", 0, { state: "cancelled", endedAt: 1 }],
  ["whose request is not running", 0, { execution: null }],
] as const)
  test(`the end of a Job ${what} is not stored`, async () => {
    const at = staged(ttl, request);
    const { stored } = at;
    assert.match(await verify(at, succeeded, "reached"), /^reached: /);
    assert.equal(at.stored, stored);
  });

test("a store that does not take the end of a Job is a fault", async () => {
  const at = staged(0);
  at.acting.deps.store.requests.replace = async () => false;
  await assert.rejects(verify(at, succeeded, "reached"), /changed within its own transaction/);
});
