// Tests the pure parts of promotion: what pods run, what is behind, and which Helm values may hold an image.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../../src/core/refusal.ts";
import { workloadImages } from "../../../src/features/promotion/health.ts";
import { workloadsBehind } from "../../../src/features/promotion/model/behind.ts";
import { runningImages } from "../../../src/features/promotion/model/running.ts";

const [a, b] = ["a", "b"].map((digit) => `sha256:${digit.repeat(64)}`);
const ready = "2026-01-01T10:00:00Z";
const ref = {
  cluster: "staging",
  namespace: "shop",
  name: "web",
  uid: "1",
  kind: { resource: "deployments", singular: "deployment" },
};

function pod({
  image = "web:2",
  imageID = `docker.io/library/web@${a}`,
  status = "True",
  since = ready,
  startedAt = ready,
  owner = "web-5d4f",
}) {
  return {
    metadata: { ownerReferences: [{ kind: "ReplicaSet", name: owner }] },
    spec: { containers: [{ name: "web", image }] },
    status: {
      conditions: [{ type: "Ready", status, lastTransitionTime: since }],
      containerStatuses: [{ name: "web", imageID, state: { running: { startedAt } } }],
    },
  };
}

function running(...pods) {
  const status = { replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
  const template = { spec: { containers: [{ name: "web", image: "web:2" }] } };
  const live = { ref, object: { kind: "Deployment", spec: { template }, status } };
  return runningImages({ holder: live, runner: live, pods: pods.map(pod) });
}

test("an image is pinned only by a digest that its registry can serve, and only if all pods agree", () => {
  const cases = [
    [[{}, {}], `web:2@${a}`],
    [[{ imageID: `docker-pullable://web@${a}` }], `web:2@${a}`],
    [[{ image: "mirror.example/hub/web:2", imageID: `mirror.example/hub/web@${a}` }], `web:2@${a}`],
    [[{}, { owner: "web-admin-5d4f", image: "admin:1" }], `web:2@${a}`],
    [[{ imageID: a }], "web:2"],
    [[{ imageID: `docker.io/library/import-2026-01-01@${a}` }], "web:2"],
    [[{}, { imageID: `docker.io/library/web@${b}` }], "has pods with different digests of web:2."],
    [[{}, { image: "web:1" }], "has a pod that does not run web:2 yet."],
    [[{}, { status: "False" }], "has a pod that is not ready."],
    [[], "runs no pods."],
  ];
  for (const [pods, expected] of cases) {
    const found = running(...pods);
    assert.equal(isRefusal(found) ? found.message.replace(/^\S+ /, "") : found.images.get("web"), expected);
  }
});

test("health counts from the last pod that became ready or restarted, and is unknown without a time", () => {
  const later = "2026-01-01T10:20:00Z";
  assert.deepEqual(
    [{}, { since: later }, { startedAt: later }, { since: "" }].map((other) => running({}, other).healthySince),
    [Date.parse(ready), Date.parse(later), Date.parse(later), null],
  );
});

test("a workload is behind if the environment before has one other version that is not older", () => {
  const order = { environments: ["staging", "production"], namespaces: [{ staging: "shop-test", production: "shop" }] };
  const clusters = ["s1", "s2", "p"].map((name) => ({ name, environment: name === "p" ? "production" : "staging" }));
  const behind = (here, ...there) =>
    workloadsBehind(
      [
        { cluster: "p", what: "shop/rollout/web", version: here },
        ...there.map((version, index) => ({ cluster: `s${index + 1}`, what: "shop-test/deployment/web", version })),
      ],
      order,
      clusters,
    ).map(({ target, moves }) => `${target} ${moves}`);
  assert.deepEqual(behind("web:1.9", "web:1.10", "web:1.10"), ["p:shop/rollout/web web:1.9 → web:1.10"]);
  for (const versions of [["web:1.10", "web:1.9"], [`web:2@${a}`, "web:2"], ["web:1", "web:2", "web:3"], ["web:1"]])
    assert.deepEqual(behind(...versions), [], versions.join());
});

test("health is known only if a workload gets each new image", () => {
  const part = (resource, images) => ({ args: { target: `production:shop/${resource}/web`, images } });
  const known = (other, isCommit = false) =>
    workloadImages([part("deployments.apps", "web=web:2"), other], { isCommit }).length;
  const app = part("helmreleases.helm.toolkit.fluxcd.io", "*=:2");
  assert.deepEqual(
    [
      known(part("cronjobs.batch", "job=web:2")),
      known(app, true),
      known(part("cronjobs.batch", "job=job:2")),
      known(app),
    ],
    [1, 1, 0, 0],
  );
});
