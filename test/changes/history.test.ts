// Tests the judgement of a workload's history: which writes hold, and which may have done a harm. Times are in seconds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addHealth } from "../../src/changes/history/add-health.ts";
import { addWrites, maxWrites } from "../../src/changes/history/add-writes.ts";
import { judgeHistory } from "../../src/changes/history/judge.ts";

const ms = (second) => 1_800_000_000_000 + second * 1_000;
const windowMs = 600_000;
const web = { kind: "Deployment", namespace: "shop", name: "web" };
const settings = { ...web, kind: "ConfigMap" };
const [image, level, memory] = ["image", "env[LEVEL]", "resources.limits.memory"].map(
  (end) => `spec.template.spec.containers[web].${end}`,
);
const byBot = (id, second, field, more = {}) => ({
  at: ms(second),
  endedAt: ms(second + 10),
  object: web,
  fields: [field].flat(),
  effect: "template",
  request: { id, isDone: true, isIndirect: false, wasWell: true, ...more },
});
const outside = (manager, second, object = web) => ({
  at: ms(second),
  endedAt: ms(second),
  object,
  fields: [],
  effect: object === web ? "template" : "at-start",
  manager,
});
const release = byBot("release", 0, image, { lastPodAt: ms(-5_000) });
const harm = (second, more = {}) => ({
  kind: "pods",
  from: ms(second),
  by: ms(second + 1),
  seenAt: ms(second + 60),
  ...more,
});
const historyOf = (...writes) => addWrites({ id: "web", writes: [], harms: [], owed: [] }, writes);
const names = (writes) => writes.map(({ request, manager }) => request?.id ?? manager).join(" ");
const timed = (field, until, more = {}) => [
  byBot("timed", -30, field, more),
  byBot("return", until, field, { reverts: "timed" }),
];
const withReturn = ([change, wayBack], more) => [change, { ...wayBack, ...more }];
const scaleDatabase = (id, second, effect) => ({
  ...byBot(id, second, "spec.replicas"),
  object: { ...web, name: "db" },
  effect,
});
const scaleUp = (second) => ({ ...byBot("more", second, "spec.replicas"), effect: "at-once", addsReplicas: true });
const lateCrash = harm(400, { podAt: ms(1) });
const noImage = harm(5, { isImage: true });
const lasting = harm(50, { seenAt: ms(300) });

for (const [name, others, onset, expected] of [
  ["a write after the harm", [byBot("env", 60, level)], harm(20), "release"],
  ["a write just before the harm", [byBot("env", 20, level)], harm(60), "release env"],
  ["a write that the failing pods don't have", [byBot("env", 20, level)], harm(60, { podAt: ms(1) }), "release"],
  ["a write whose pods fail at once, minutes later", [byBot("env", 240, level)], harm(245), "env"],
  [
    "a write whose pods lived shorter than the failing ones",
    [byBot("env", -12, level)],
    harm(12, { podAt: ms(0) }),
    "env release",
  ],
  ["a ConfigMap, minutes later", [outside("kubectl", 240, settings)], harm(245), "release kubectl"],
  ["a ConfigMap that no pod had read", [outside("kubectl", -4_000, settings)], harm(5), "kubectl release"],
  ["a ConfigMap that pods had read", [outside("kubectl", -6_000, settings)], harm(5), "release"],
  ["a variable beside a missing image", [byBot("env", 2, level)], harm(5, { isImage: true }), "release"],
  ["a return to what ran well", timed(level, 30), harm(50), "release"],
  ["a return to what was in trouble", timed(level, 30, { wasWell: false }), harm(70), "release return"],
  ["a return of memory", timed(memory, 30), harm(70), "release return"],
  ["a return after the release has run well", timed(level, 300), harm(305), "return"],
  ["a value whose return did not help", timed(level, 100), harm(50, { seenAt: ms(300) }), "release"],
  ["a value whose return may yet help", timed(level, 100), harm(50, { seenAt: ms(150) }), "timed release"],
  [
    "a return that failed",
    [byBot("timed", -30, level), byBot("return", 100, level, { reverts: "timed", isDone: false })],
    lasting,
    "timed release",
  ],
  ["a return that restarted no pod", withReturn(timed(level, 100), { effect: "at-start" }), lasting, "timed release"],
  [
    "a third value in place of a return",
    [byBot("timed", -30, level), byBot("env", 100, level)],
    lasting,
    "timed release",
  ],
  ["a return that the failing pods don't have", timed(level, 30), harm(50, { podAt: ms(1) }), "timed release"],
  ["a return after hours", [byBot("timed", -9_000, level), timed(level, 30)[1]], harm(70), "release return"],
  ["a return of replicas", withReturn(timed("spec.replicas", 30), { effect: "at-once" }), harm(70), "release return"],
  [
    "a return just after a ConfigMap",
    [...timed(level, 300), outside("kubectl", 290, settings)],
    harm(305),
    "kubectl return",
  ],
  [
    "a write a minute before errors of uncertain onset",
    [outside("kubectl", -57), byBot("release", 0, image, { lastPodAt: ms(-56) })],
    harm(35, { kind: "errors", by: ms(110) }),
    "kubectl release",
  ],
  ["more replicas that ran well, before pods that fail late", [scaleUp(-130)], lateCrash, "release"],
  ["more replicas that had hardly run", [scaleUp(-30)], lateCrash, "more release"],
  ["more replicas that had not all started", [{ ...scaleUp(-130), endedAt: ms(5) }], lateCrash, "more release"],
  ["more replicas, where older pods fail too", [scaleUp(-130)], harm(400, { podAt: ms(-130) }), "more"],
  ["more replicas before late errors", [scaleUp(-130)], harm(400, { kind: "errors" }), "more release"],
  [
    "more replicas with which the workload was in trouble",
    [scaleUp(-130), byBot("release", 0, image, { wasWell: false })],
    lateCrash,
    "more release",
  ],
  ["a write that does no harm", [scaleDatabase("more", 5, "none")], harm(20), "release"],
  [
    "a database that is still starting",
    [scaleDatabase("stop", 20, "at-start"), scaleDatabase("start", 40, "none")],
    harm(60),
    "release stop",
  ],
  ["an old write that is rolled out", [byBot("env", -4_000, level)], harm(5), "release"],
  ["an old write that still rolls out", [{ ...byBot("env", -4_000, level), endedAt: null }], harm(5), "env release"],
  [
    "a write whose rollout the release overtook",
    [{ ...byBot("env", -200, level), endedAt: ms(2) }],
    harm(5),
    "env release",
  ],
  ["a write to a workload in trouble", [byBot("env", 240, level, { wasWell: false })], harm(245), "release env"],
  ["a Secret beside a missing image", [outside("kubectl", 2, { ...web, kind: "Secret" })], noImage, "release kubectl"],
  ["a ConfigMap beside a missing image", [outside("kubectl", 2, settings)], noImage, "release"],
  ["unknown fields beside a missing image", [outside("kubectl", 4)], noImage, "release kubectl"],
])
  test(`${name} leaves as suspects: ${expected}`, () => {
    const { suspects, cause } = judgeHistory(historyOf(release, ...others)).blame(onset, windowMs);
    assert.equal(names(suspects), expected);
    assert.equal(cause !== null, suspects.length === 1);
  });

test("only a write of the same fields replaces a change", () => {
  const standing = (...later) =>
    judgeHistory(historyOf(byBot("both", 0, [image, level]), ...later)).standing("both").kind;
  assert.equal(standing(byBot("other", 5, [memory, `${image}PullPolicy`])), "holds");
  assert.equal(standing(byBot("one", 5, image)), "partly-replaced");
  assert.equal(standing(byBot("one", 5, image), byBot("two", 6, `${level}.value`)), "replaced");
});

test("a write is listed once, whoever reports it", () => {
  assert.equal(
    names(historyOf(outside("countersign", 1), release, outside("kubectl", 5), outside("kubectl", 5.2)).writes),
    "release kubectl",
  );
  assert.equal(names(historyOf(byBot("apply", 0, image, { isApply: true }), outside("kubectl", 1)).writes), "apply");
  const commit = { ...byBot("commit", 0, image, { isIndirect: true }), left: { spec: "adopted" } };
  assert.equal(names(historyOf(commit, outside("argocd", 3), outside("argocd", 8)).writes), "commit argocd");
});

test("Guarantee (execution): A workload's history is bounded, and blames no change once recent writes had to make room", () => {
  const flood = Array.from({ length: maxWrites - 1 }, (_, index) => outside("operator", 30 + 2 * index, settings));
  const history = historyOf(outside("kubectl", -5), release, ...flood);
  assert.equal(history.writes.length, maxWrites);
  assert.deepEqual(judgeHistory(history).blame(harm(20), windowMs), { suspects: [release], cause: null });
});

test("a harm keeps its onset when its pods are replaced, until its cause is replaced too", () => {
  const onsetAfter = (write) =>
    addHealth(
      { ...historyOf(release, write), harms: [harm(20)] },
      { at: ms(90), onsets: [harm(70)], absent: [] },
      windowMs,
    ).harms[0].from;
  assert.equal(onsetAfter(byBot("env", 60, level)), ms(20));
  assert.equal(onsetAfter(byBot("next", 60, image)), ms(70));
});
