// Tests which exits of a container are usual for its workload, and so are not blamed on a change.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  exitsByDesign,
  findRepeatedExit,
  findUsualExits,
  isBetweenRuns,
} from "../../../src/dispatch/after-change/usual-exits.ts";
import { containersOf } from "../../../src/kubernetes/health/containers.ts";

const ms = (second: number): number => 1_800_000_000_000 + second * 1_000;
const time = (second: number): string => new Date(ms(second)).toISOString();

const exit = (more = {}) => ({
  terminated: { reason: "Completed", exitCode: 0, startedAt: time(0), finishedAt: time(100), ...more },
});
const waiting = (reason: string) => ({ waiting: { reason } });

/** It ran for 100 seconds, and has just started again. */
const worker = (more = {}) => ({
  name: "worker",
  ready: false,
  restartCount: 1,
  state: { running: { startedAt: time(100) } },
  lastState: exit(),
  ...more,
});

function podWith(statuses, { init = [], restartPolicy = "", unreadySince = 100 } = {}) {
  return {
    spec: {
      containers: statuses.map(({ name }) => ({ name })),
      initContainers: init.map(({ name }) => ({ name, restartPolicy })),
    },
    status: {
      startTime: time(0),
      conditions: [{ type: "Ready", status: "False", lastTransitionTime: time(unreadySince) }],
      containerStatuses: statuses,
      initContainerStatuses: init,
    },
  };
}

const podOf = (more = {}) => podWith([worker(more)]);
const now = ms(105);
const afterTenSeconds = exit({ startedAt: time(90) });

for (const [what, pod, count] of [
  ["an exit after a long run is usual", podOf(), 1],
  ["a restart of the node is no usual exit", podOf({ lastState: exit({ reason: "Unknown", exitCode: 255 }) }), 0],
  ["a single exit right after the start is not usual", podOf({ lastState: afterTenSeconds }), 0],
  ["repeated exits after short runs are usual", podOf({ lastState: afterTenSeconds, restartCount: 2 }), 1],
  ["the end of an init container is no usual exit", podWith([], { init: [worker()] }), 0],
  ["a sidecar has usual exits too", podWith([], { init: [worker()], restartPolicy: "Always" }), 1],
] as const)
  test(what, () => assert.equal(findUsualExits([pod], now).length, count));

test("an exit is no longer usual once the container has run twice as long", () => {
  assert.equal(findUsualExits([podOf()], ms(299)).length, 1);
  assert.deepEqual(findUsualExits([podOf()], ms(300)), []);
});

const clean = { container: "worker", reason: "Completed", exitCode: 0, runMs: 100_000, startMs: 0 };
const error = { reason: "Error", exitCode: 137 };
const before = { usualExits: [clean, { ...clean, ...error }] };
const repeated = (pod) => findRepeatedExit(before, pod, containersOf(pod)[0]);

test("an exit like an earlier one repeats it", () => {
  assert.deepEqual([podOf(), podOf({ lastState: exit(error) })].map(repeated), before.usualExits);
});

for (const [what, pod] of [
  ["is of another container", podOf({ name: "proxy" })],
  ["has another code", podOf({ lastState: exit({ ...error, exitCode: 1 }) })],
  ["has another reason", podOf({ lastState: exit({ ...error, reason: "OOMKilled" }) })],
  ["comes twice as soon", podOf({ lastState: exit({ finishedAt: time(50) }) })],
  ["comes right after a start", podOf({ lastState: afterTenSeconds })],
  ["ends a run that never became ready", podWith([worker()], { unreadySince: 0 })],
] as const)
  test(`an exit is new if it ${what}`, () => assert.equal(repeated(pod), undefined));

for (const [what, status, second, expected] of [
  ["has just ended", { state: exit() }, 105, true],
  ["waits for its restart", { state: waiting("CrashLoopBackOff") }, 105, true],
  ["is starting again", {}, 105, true],
  ["is ready again", { ready: true }, 150, true],
  ["does not become ready again", {}, 150, false],
  ["can't pull its image", { state: waiting("ImagePullBackOff") }, 105, false],
  ["fails as it did before", { lastState: exit(error) }, 105, false],
  ["did not exit before", { name: "proxy", ready: true }, 105, false],
] as const)
  test(`a container that ${what} ${expected ? "exits" : "does not exit"} by design`, () => {
    const pod = podOf(status);
    assert.equal(exitsByDesign(before, pod, containersOf(pod)[0], ms(second)), expected);
  });

const other = { name: "other", ready: false };

for (const [what, pod, expected] of [
  ["its other container is ready", podWith([worker(), { ...other, ready: true }]), true],
  ["its init container is not marked as ready", podWith([worker()], { init: [{ ...other, state: exit() }] }), true],
  ["its other container is not ready", podWith([worker(), other]), false],
  ["its sidecar is not ready", podWith([worker()], { init: [other], restartPolicy: "Always" }), false],
  ["all its containers are ready", podOf({ ready: true }), false],
] as const)
  test(`a worker's pod is ${expected ? "" : "not "}between runs if ${what}`, () => {
    assert.equal(isBetweenRuns(before, pod, now), expected);
  });
