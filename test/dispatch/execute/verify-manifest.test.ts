// Tests how long the goals of a manifest are waited for.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { manifestGoals } from "../../../src/commands/cluster/manifests/goals.ts";
import { hourMs, minuteMs } from "../../../src/core/time/duration.ts";
import { verifyJob } from "../../../src/dispatch/execute/verify-job.ts";
import { verifyManifest } from "../../../src/dispatch/execute/verify-manifest.ts";
import { goodImage, job, pod } from "../../support/applied.ts";

const ref = (group: string, kind: string, name: string) => ({
  cluster: "production",
  namespace: "shop",
  kind: { group, kind, resource: `${kind.toLowerCase()}s`, singular: kind.toLowerCase() },
  name,
  uid: "",
});
const migrate = { kind: "complete", object: ref("batch", "Job", "migrate") };
const database = { kind: "rollout", object: ref("apps", "StatefulSet", "db") };
const { signal } = new AbortController();

/** Its waits end only by `pass`, or by their signals. */
function manualClock() {
  const waits = [];
  const wait = (ms: number, abort: AbortSignal) =>
    new Promise((resolve) => {
      waits.push({ ms, resolve });
      abort.addEventListener("abort", resolve);
    });
  async function pass(): Promise<readonly number[]> {
    await setImmediate();
    const due = waits.splice(0);
    for (const { resolve } of due) resolve();
    await setImmediate();
    return due.map(({ ms }) => ms);
  }
  return { wait, pass };
}

const untilAborted = (abort: AbortSignal) => once(abort, "abort").then(() => ({ kind: "aborted", message: "Ended." }));

test("the time limit fits the longest Job, also for manifests without the server's defaults", () => {
  const limit = (object, { object: ref } = migrate) =>
    manifestGoals([{ ref, live: null, after: object }]).verifyWithinMs;
  assert.equal(limit(job("migrate")), 6 * hourMs);
  assert.equal(limit(job("migrate", goodImage, { activeDeadlineSeconds: 3_600 })), hourMs + minuteMs);
  assert.equal(limit(job("migrate", goodImage, { suspend: true })), 20 * minuteMs);
  assert.equal(limit(pod("tool", goodImage, "Never"), { object: ref("", "Pod", "tool") }), 20 * minuteMs);
});

test("a rollout gets its usual time after the last Job, and not the Job's hours", async () => {
  const [clock, ended] = [manualClock(), Promise.withResolvers()];
  const result = verifyManifest([migrate, database], {
    clock,
    signal,
    watch: (goal, _index, abort) => (goal === migrate ? ended.promise : untilAborted(abort)),
    lastSeen: () => "Waiting for 1 pods to be ready...",
    afterwards: async (outcomes) => outcomes,
  });
  assert.deepEqual(await clock.pass(), []);

  ended.resolve({ kind: "reached", message: "Job migrate succeeded." });
  assert.deepEqual(await clock.pass(), [20 * minuteMs]);
  const message = "StatefulSet db: Waiting for 1 pods to be ready... Of the rest, 1 Job succeeded.";
  assert.deepEqual(await result, [{ kind: "aborted", message }]);
});

test("a Job is given up after the time of a rollout only if no pod of it has become ready", async () => {
  async function after20Minutes(status) {
    const [clock, stop] = [manualClock(), new AbortController()];
    const follow = (_goal, abort, _progress, seen) => {
      seen({ ...job("migrate"), status });
      return untilAborted(abort);
    };
    const deps = { clock, store: { requests: { get: async () => null } } };
    const request = { plan: { changes: [] }, execution: null };
    const result = verifyJob(deps, { follow }, migrate, { request, signal: stop.signal });
    await clock.pass();
    stop.abort();
    return (await result).message;
  }
  assert.match(await after20Minutes({ active: 1, ready: 0 }), /^No pod of Job migrate has become ready within 20/);
  assert.equal(await after20Minutes({ active: 1, ready: 1 }), "Ended.");
});
