// Tests the judgement of a change by pods and errors: what is a verdict, what is noise, and when it is shown.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ChangeVerdict } from "../../../src/core/records/after-change.ts";
import { isChangedSince, specMarksOf } from "../../../src/dispatch/after-change/changed-since.ts";
import type { Finding, Moment } from "../../../src/dispatch/after-change/finding.ts";
import { judgeAll, judgeWorkload, nextVerdict, type Reading } from "../../../src/dispatch/after-change/judge.ts";
import { judgeErrors } from "../../../src/dispatch/after-change/judge-errors.ts";
import type { ListedPod } from "../../../src/dispatch/after-change/pods.ts";

const minute = 60_000;
const startedAt = 1_000 * minute;
const moment = (minutes: number, over: Partial<Moment> = {}): Moment => ({
  now: startedAt + minutes * minute,
  startedAt,
  endedAt: startedAt + minute,
  state: "done",
  windowMs: 10 * minute,
  isFinal: minutes >= 11,
  ...over,
});
const rolling = (minutes: number): Moment => moment(minutes, { state: "verifying", endedAt: null });

const well: ListedPod = {
  phase: "Running",
  ready: true,
  restarts: 0,
  restartedSeconds: 0,
  reason: "",
  createdAt: startedAt + 1_000,
  since: startedAt + 1_000,
};
const old = { ...well, createdAt: 0, since: 0 };
const crashing = { ...well, ready: false, restarts: 3, reason: "CrashLoopBackOff" };
const unpulled = { ...well, phase: "Pending", ready: false, reason: "ImagePullBackOff" };
const starting = { ...well, ready: false, reason: "NotReady" };
const healthy = { total: 2, ready: 2, restarting: 0, stuck: 0 };
const sick = { total: 2, ready: 1, restarting: 1, stuck: 0 };

const reading = (pods: readonly ListedPod[], over: Partial<Reading> = {}): Reading => ({
  name: "web",
  before: healthy,
  pods: { pods, desired: 2 },
  metrics: { kind: "none", why: "there are no metrics" },
  ...over,
});
const errors = (before: number, after: number, count = 5_000): Reading["metrics"] => ({
  kind: "read",
  server: "prometheus",
  before: { count, errors: before },
  after: { count, errors: after },
});
const down = { kind: "missing", why: "Prometheus gave no metrics" } as const;
const lately = (startedAt + 9 * minute) / 1_000;

const cases: readonly (readonly [string, Reading, Moment, Finding["kind"]])[] = [
  ["new pods crash", reading([old, old, crashing]), rolling(0.2), "worse"],
  ["a new pod restarts and is ready between", reading([well, { ...well, restarts: 2 }]), moment(5), "worse"],
  ["an image stays missing", reading([old, old, unpulled]), rolling(0.5), "worse"],
  ["a pull failed a moment ago", reading([old, old, unpulled]), rolling(0.1), "unknown"],
  ["a slow start while it rolls out", reading([old, old, starting]), rolling(9), "same"],
  ["pods never got ready", reading([old, old, starting]), moment(10, { state: "failed" }), "worse"],
  ["pods were never made", reading([old]), moment(11, { state: "unconfirmed" }), "worse"],
  [
    "a pod is replaced at the last moment",
    reading([well, { ...starting, since: startedAt + 11 * minute }]),
    moment(11),
    "unknown",
  ],
  ["one restart at the start", reading([well, { ...well, restarts: 1 }]), moment(11), "same"],
  ["old pods end", reading([well, well, { ...crashing, reason: "Terminating" }]), moment(2), "same"],
  ["an evicted pod lies around", reading([well, well, { ...old, ready: false, phase: "Failed" }]), moment(11), "same"],
  ["restarts of last week", reading([well, { ...old, restarts: 40, restartedSeconds: 1 }]), moment(11), "same"],
  [
    "an old pod restarts once more",
    reading([well, { ...old, restarts: 9, restartedSeconds: lately }]),
    moment(11),
    "unknown",
  ],
  ["it crashed before too", reading([old, crashing], { before: sick }), moment(11), "same"],
  ["the crashes spread", reading([crashing, crashing], { before: sick }), moment(3), "worse"],
  ["nothing was ready before", reading([unpulled], { before: { ...sick, ready: 0 } }), moment(11), "same"],
  ["the crashes ended", reading([well, well], { before: sick }), moment(3), "better"],
  ["scaled to zero", reading([], { before: sick, pods: { pods: [], desired: 0 } }), moment(11), "unknown"],
  ["nothing is known of before", reading([crashing], { before: null }), moment(11), "unknown"],
  ["the pods can't be read", reading([], { pods: "its pods could not be read" }), moment(11), "unknown"],
  ["metrics are missing", reading([well, well], { metrics: down }), moment(11), "unknown"],
  ["pods crash while metrics are missing", reading([well, crashing], { metrics: down }), moment(3), "worse"],
  ["errors rose with healthy pods", reading([well, well], { metrics: errors(0.002, 0.08) }), moment(3), "worse"],
  ["errors fell because pods crash", reading([well, crashing], { metrics: errors(0.3, 0) }), moment(3), "worse"],
  ["two of five requests fail", reading([well, well], { metrics: errors(0, 0.4, 5) }), moment(11), "same"],
];
for (const [name, read, when, kind] of cases)
  test(`${name}: ${kind}`, () => assert.equal(judgeWorkload(read, when).kind, kind));

test("errors count only where the difference is large, and chance does not explain it", () => {
  const judged = (before: number, after: number, count: number) =>
    judgeErrors({ count, errors: before }, { count, errors: after });
  assert.equal(judged(0.313, 0.002, 9_000)?.says, "Errors fell from 31 % to 0.2 %.");
  assert.equal(judged(0.001, 0.004, 1e6)?.kind, "same");
  assert.equal(judged(0.3, 0.33, 1e6)?.kind, "same");
  assert.equal(judged(0, 0.05, 60), null);
  assert.equal(judged(0, 0, 10), null);
  assert.equal(judged(0, 1, 12)?.kind, "worse");
});

test("of several workloads the worst is named, and one that is not known hides an improvement", () => {
  const better = reading([well, well], { before: sick });
  const worse = reading([well, crashing], { name: "api" });
  assert.match(judgeAll([better, worse], moment(3)).says, /^Worse: pods restart.*This is for api\.$/);
  assert.equal(judgeAll([better, reading([], { pods: "unread" })], moment(11)).kind, "unknown");
  assert.match(judgeAll([better, better], moment(11), 3).says, /1 more workload\. Not checked: 3 more workloads\.$/);
});

test("harm is shown at once, an improvement once it has held, and the rest at the end", () => {
  const found = (kind: Finding["kind"]): Finding => ({ kind, says: `${kind}.`, brief: `${kind}.` });
  const next = (shown: Finding["kind"] | null, kind: Finding["kind"], minutes: number) =>
    nextVerdict(shown === null ? undefined : (found(shown) as ChangeVerdict), found(kind), moment(minutes))?.says;
  assert.deepEqual(
    [next(null, "worse", 1), next("better", "worse", 3), next("worse", "worse", 3)],
    ["worse.", "worse.", undefined],
  );
  assert.deepEqual([next(null, "better", 1.5), next(null, "better", 2)], [undefined, "better."]);
  assert.deepEqual(
    [next(null, "same", 9), next(null, "unknown", 9), next(null, "same", 11)],
    [undefined, undefined, "same."],
  );
  assert.equal(next("better", "same", 5), "same. The improvement did not last.");
  assert.equal(next("same", "better", 6), undefined);
  assert.equal(next("worse", "same", 11), "same. It was worse for a while.");
  assert.equal(next("worse", "unknown", 11), undefined);
});

test("a workload counts as changed by its spec, its uid or its deletion, but not by an autoscaler", () => {
  const live = (spec: object, manager = "kubectl", uid = "a") => ({
    kind: "Deployment",
    metadata: { uid, managedFields: [{ manager, fieldsV1: { "f:spec": { "f:replicas": {} } } }] },
    spec: { replicas: 2, template: { image: "v1" }, ...spec },
  });
  const workload = { object: { uid: "a" } as never, before: null, ...specMarksOf(live({})) };
  const changed = [
    live({ template: { image: "v2" } }),
    live({ replicas: 5 }),
    live({ paused: true }),
    live({}, "x", "b"),
    null,
  ];
  for (const one of changed) assert.equal(isChangedSince(workload, one), true);
  for (const one of [live({}), live({ replicas: 5 }, "kube-controller-manager")])
    assert.equal(isChangedSince(workload, one), false);
});
