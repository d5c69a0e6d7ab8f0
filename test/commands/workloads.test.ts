// Tests that restart, pause, resume, scale and set image follow kubectl's semantics.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pause } from "../../src/commands/cluster/pause.ts";
import { restart } from "../../src/commands/cluster/restart.ts";
import { resume } from "../../src/commands/cluster/resume.ts";
import { draftScale } from "../../src/commands/cluster/scaling/one.ts";
import { setImage } from "../../src/commands/cluster/set-image.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { WorkloadWithRollouts } from "../../src/kubernetes/live/with-rollouts.ts";
import { autoscaler, bodyOf, commandContext, drafted, live, refTo, refusedAs, template } from "./make.ts";

const target = refTo("Deployment");
const restartedAt = "kubectl.kubernetes.io/restartedAt";

test("a restart is kubectl's annotation, at the time of the request", () => {
  const draft = drafted(
    restart.decide(
      live("DaemonSet"),
      { target },
      { ...commandContext, requestedAt: Date.UTC(2026, 0, 2, 3, 4, 5, 678) },
    ),
  );
  assert.deepEqual(bodyOf(draft), {
    spec: { template: { metadata: { annotations: { [restartedAt]: "2026-01-02T03:04:05Z" } } } },
  });
});

test("a second restart within the same second is refused, as the patch would change nothing", () => {
  const annotations = { [restartedAt]: new Date(commandContext.requestedAt).toISOString().replace(".000", "") };
  const now = live("Deployment", { template: template("app:42", { annotations }) });
  assert.match(refusedAs(restart.decide(now, { target }, commandContext)), /^already-so: .*was restarted this second/);
  assert.ok("changes" in restart.decide(now, { target }, { ...commandContext, isAhead: true }));
});

test("a paused or OnDelete workload would replace no pod, so restart says what to do instead", () => {
  assert.match(
    refusedAs(restart.decide(live("Deployment", { paused: true }), { target }, commandContext)),
    /^paused: .*First type `\/ops resume production:shop\/deployment\/checkout/,
  );
  const byHand = live("StatefulSet", { updateStrategy: { type: "OnDelete" } });
  assert.match(
    refusedAs(restart.decide(byHand, { target }, commandContext)),
    /^unsupported-strategy: .*OnDelete.*delete pod\//,
  );
});

test("pause and resume are each other's undo, and refuse what is already so", () => {
  const paused = live("Deployment", { paused: true });
  assert.deepEqual(bodyOf(drafted(pause.decide(live(), { target }, commandContext))), { spec: { paused: true } });
  assert.deepEqual(bodyOf(drafted(resume.decide(paused, { target }, commandContext))), { spec: { paused: false } });
  assert.match(
    refusedAs(pause.decide(paused, { target }, commandContext)),
    /^already-so: .*To continue: `\/ops resume/,
  );
  assert.match(refusedAs(resume.decide(live(), { target }, commandContext)), /^already-so: .*is not paused/);
});

const scaleOf = (replicas: number): JsonObject => ({ kind: "Scale", spec: replicas === 0 ? {} : { replicas } });
const scaled = (from: number, to: number, one: WorkloadWithRollouts = live()) =>
  draftScale({ live: one, scale: scaleOf(from) }, to, commandContext);

test("scaling patches the scale subresource and can be taken back", () => {
  const draft = drafted(scaled(3, 1));
  assert.equal(draft.title, "Scale checkout in shop on production from 3 to 1 replica");
  const [change] = draft.changes;
  assert.ok(change?.kind === "object");
  assert.equal(change.call.path, "/apis/apps/v1/namespaces/shop/deployments/checkout/scale");
  assert.deepEqual(change.call.body, { spec: { replicas: 1 } });
  assert.deepEqual(draft.undo.kind === "command" ? draft.undo.invocation.args.replicas : null, "3");
});

test("the same number is refused; from zero is read from a Scale that leaves zero out", () => {
  assert.match(refusedAs(scaled(1, 1)), /^already-so: .*already has 1 replica\./);
  assert.match(refusedAs(scaled(0, 0)), /already has 0 replicas/);
  assert.match(drafted(scaled(0, 2)).title, /from 0 to 2 replicas/);
});

test("an autoscaler that will override is a risk fact, before and not after", () => {
  const one = { ...live(), neighbours: { autoscalers: [autoscaler], disruptionBudgets: [] } };
  assert.deepEqual(
    drafted(scaled(3, 5, one)).risks.map((risk) => [risk.kind, risk.says]),
    [["autoscaler-owns", "HorizontalPodAutoscaler checkout keeps the replicas from 3 to 9 and will override."]],
  );
});

const budget = (status: JsonObject): JsonObject => ({
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  metadata: { name: "checkout", namespace: "shop", resourceVersion: "8" },
  spec: { selector: { matchLabels: { app: "checkout" } } },
  status,
});
const applied = (spec: JsonObject): JsonObject => ({
  annotations: { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ spec }) },
});

test("the risks of scaling are those of this very change", () => {
  const full = budget({ disruptionsAllowed: 0, expectedPods: 3 });
  const kinds = (from: number, to: number, metadata: JsonObject = {}, disruptionBudget = full) => {
    const neighbours = { autoscalers: [autoscaler], disruptionBudgets: [disruptionBudget] };
    return drafted(scaled(from, to, { ...live("Deployment", {}, metadata), neighbours })).risks.map(({ kind }) => kind);
  };
  assert.deepEqual(kinds(3, 2), ["autoscaler-owns", "pdb-blocks"]);
  assert.deepEqual(kinds(0, 3), ["autoscaler-owns"], "more pods disrupt none");
  assert.deepEqual(kinds(3, 0), ["pdb-blocks"], "an autoscaler rests at zero");
  assert.deepEqual(kinds(3, 2, {}, budget({ disruptionsAllowed: 0, expectedPods: 0 })), ["autoscaler-owns"]);
  assert.deepEqual(kinds(0, 3, applied({ replicas: 0 })), ["kubectl-owns", "autoscaler-owns"]);
  assert.deepEqual(kinds(0, 3, applied({ paused: false })), ["autoscaler-owns"], "no manifest says how many");
});

test("a pause replaces no pod, so no disruption budget is named", () => {
  const neighbours = { autoscalers: [], disruptionBudgets: [budget({ disruptionsAllowed: 0, expectedPods: 3 })] };
  const facts = { ...live(), neighbours };
  assert.deepEqual(drafted(pause.decide(facts, { target }, commandContext)).risks, []);
  assert.equal(drafted(restart.decide(facts, { target }, commandContext)).risks[0]?.kind, "pdb-blocks");
});

test("a StatefulSet that deletes the claims of pods that go says so, on the way down only", () => {
  const losing = live("StatefulSet", { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } });
  assert.deepEqual(
    drafted(scaled(3, 2, losing)).risks.map((risk) => risk.kind),
    ["data-loss"],
  );
  assert.deepEqual(drafted(scaled(3, 4, losing)).risks, []);
});

const image = (images: string, one: WorkloadWithRollouts = live()) =>
  setImage.decide(one, { target, images }, commandContext);

const images: readonly (readonly [string, JsonObject])[] = [
  ["app=app:43", { containers: [{ name: "app", image: "app:43" }] }],
  [
    "app=app:43 proxy=envoy:2",
    {
      containers: [
        { name: "app", image: "app:43" },
        { name: "proxy", image: "envoy:2" },
      ],
    },
  ],
  ["migrate=db:2", { initContainers: [{ name: "migrate", image: "db:2" }] }],
  // kubectl: * means init containers too.
  [
    "*=all:1",
    {
      initContainers: [{ name: "migrate", image: "all:1" }],
      containers: [
        { name: "app", image: "all:1" },
        { name: "proxy", image: "all:1" },
      ],
    },
  ],
  // Only what changes is sent.
  ["app=app:42 proxy=envoy:2", { containers: [{ name: "proxy", image: "envoy:2" }] }],
  [
    `app=localhost:5000/team/app@sha256:${"a".repeat(64)}`,
    { containers: [{ name: "app", image: `localhost:5000/team/app@sha256:${"a".repeat(64)}` }] },
  ],
];

for (const [typed, spec] of images)
  test(`set image ${typed.slice(0, 40)}`, () =>
    assert.deepEqual(bodyOf(drafted(image(typed))), { spec: { template: { spec } } }));

const noImages: readonly (readonly [string, RegExp])[] = [
  ["app=app:42", /^already-so: .*already runs app:42/],
  ["web=x:1", /^bad-argument: \S+ has no container “web”\. Its containers: app, proxy, migrate/],
  ["registry.example/app:43", /needs CONTAINER=IMAGE.*\/ops set image \S+ app=registry\.example\/app:43`/],
  ["=x:1", /needs CONTAINER=IMAGE/],
  ["app=", /needs CONTAINER=IMAGE/],
  ["app=x y:1", /needs CONTAINER=IMAGE, not “y:1”/],
  ["app=http://x/y:1", /is not a valid image name/],
  ["app=x@sha256:abc", /is not a valid image name.*64 digits/],
  [`app=${"a".repeat(600)}`, /is not a valid image name/],
  ["*=x:1 app=y:1", /\* already means every container/],
  ["__proto__=x:1", /has no container “__proto__”/],
];

for (const [typed, says] of noImages)
  test(`set image ${typed.slice(0, 30)} is refused`, () => assert.match(refusedAs(image(typed)), says));

test("the undo of set image names the images of before; a paused rollout is not watched", () => {
  const draft = drafted(image("*=all:1", live("Deployment", { paused: true })));
  assert.deepEqual(
    draft.undo.kind === "command" ? draft.undo.invocation.args.images : null,
    "app=app:42 proxy=envoy:1 migrate=db:1",
  );
  assert.deepEqual(
    draft.goals.map((goal) => goal.kind),
    ["present"],
  );
  assert.match(draft.notes.join(" "), /paused: pods change after it is resumed/);
});

test("a StatefulSet with a broken pod says what its controller does not do, and a whole partition is refused", () => {
  const status = { replicas: 3, readyReplicas: 2 };
  const broken = { ...live("StatefulSet"), object: { ...live("StatefulSet").object, status } };
  const { notes } = drafted(restart.decide(broken, {} as never, commandContext) as never);
  assert.match(notes.join(" "), /A pod is not ready\. A StatefulSet replaces a broken pod only after you delete it/);
  const parallel = { ...broken, object: { ...broken.object, spec: { replicas: 3, podManagementPolicy: "Parallel" } } };
  assert.deepEqual(drafted(restart.decide(parallel, {} as never, commandContext) as never).notes, []);
  const updateStrategy = { type: "RollingUpdate", rollingUpdate: { partition: 3 } };
  const refusal = restart.decide(live("StatefulSet", { updateStrategy }), {} as never, commandContext);
  assert.match(
    refusedAs(refusal),
    /^unsupported-strategy: .*would replace no pod\. The update strategy has partition 3/,
  );
});
