// Tests that a change of an Argo Rollout has the risks and the goal that the same change of a Deployment has.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { rolloutDefinition } from "../../demo/cluster/seed/rollouts.ts";
import { namespace } from "../../demo/cluster/seed/workload.ts";
import type { Plan } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { argoRollout } from "../../src/kubernetes/judges/argo-rollout.ts";
import { openVerbHarness, type VerbHarness } from "./harness.ts";

const apiVersions = { Deployment: "apps/v1", Rollout: "argoproj.io/v1alpha1" };
type Kind = keyof typeof apiVersions;

const templateOf = (app: string, tag: string) => ({
  metadata: { labels: { app } },
  spec: { hostNetwork: true, containers: [{ name: "app", image: `registry.example/app:${tag}` }] },
});
const owners = { "argocd.argoproj.io/tracking-id": "web:apps/Deployment:web/any", "meta.helm.sh/release-name": "web" };
const workload = (kind: Kind, name: string, spec: object) => ({
  apiVersion: apiVersions[kind],
  kind,
  metadata: { name, namespace: "web", annotations: owners },
  spec: { replicas: 2, selector: { matchLabels: { app: name } }, ...spec },
});
const own = (kind: Kind, name: string, tag = "v1") => workload(kind, name, { template: templateOf(name, tag) });
const neighbours = (kind: Kind, name: string) => [
  {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name, namespace: "web" },
    spec: { scaleTargetRef: { apiVersion: apiVersions[kind], kind, name }, maxReplicas: 5 },
  },
  {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name, namespace: "web" },
    spec: { maxUnavailable: 0, selector: { matchLabels: { app: name } } },
  },
];
const inChart = (tag: string) => ({ ...own("Rollout", "chart", tag), metadata: { name: "chart", namespace: "web" } });

const directory = mkdtempSync(join(tmpdir(), "rollout-risks-"));
let bench: VerbHarness;
before(async () => {
  // Planning a rollback only looks whether the program exists.
  writeFileSync(join(directory, "helm"), "");
  const objects = [
    own("Deployment", "plain"),
    own("Rollout", "canary"),
    own("Rollout", "unscaled"),
    workload("Deployment", "holder", {
      replicas: 0,
      selector: { matchLabels: { app: "moved" } },
      template: templateOf("moved", "v1"),
    }),
    workload("Rollout", "moved", { workloadRef: { apiVersion: "apps/v1", kind: "Deployment", name: "holder" } }),
    ...[neighbours("Deployment", "plain"), neighbours("Rollout", "canary"), neighbours("Rollout", "moved")].flat(),
    inChart("v2"),
    ...["superseded", "deployed"].map((status, index) =>
      revisionSecret({ name: "chart", revision: index + 1, status, objects: [inChart(`v${index + 1}`)] }),
    ),
  ];
  const checks = { denies: () => null, risksOf: () => [], memory: async () => null };
  bench = await openVerbHarness({ checks }, [rolloutDefinition, namespace("web", {}), ...objects], directory);
});
after(async () => {
  await bench.close();
  rmSync(directory, { recursive: true });
});

async function planned(command: string, document?: object): Promise<Plan> {
  const plan = await bench.plan(command, document && JSON.stringify(document));
  assert.ok(!isRefusal(plan), `${command}: ${JSON.stringify(plan)}`);
  return plan;
}

const risksOf = async (command: string) => (await planned(command)).risks.map(({ kind }) => kind);

test("Guarantee (delivery): A change of a Rollout has every risk that the same change of a Deployment has", async () => {
  const seen = new Set<string>();
  for (const command of [
    "restart NAME",
    "scale NAME 1",
    "scale NAME 0",
    "set image NAME app=other:v2",
    "pause NAME",
    "delete NAME",
  ]) {
    const usual = await risksOf(command.replace("NAME", "web/plain"));
    for (const kind of usual) seen.add(kind);
    for (const name of ["canary", "moved"]) {
      const risks = await risksOf(command.replace("NAME", `web/${name}`));
      assert.deepEqual(
        usual.filter((kind) => !risks.includes(kind)),
        [],
        `${command} of ${name}`,
      );
    }
  }
  for (const kind of ["gitops-owns", "helm-owns", "autoscaler-owns", "pdb-blocks", "host-namespace", "scale-to-zero"])
    assert.ok(seen.has(kind), kind);
});

const awaited = ({ goals }: Plan) =>
  goals.flatMap((goal) => (goal.kind === "status" && goal.judge === argoRollout.name ? [goal.expected] : []));

test("apply and Helm follow a Rollout to its new template or size, and not where neither changes", async () => {
  const apply = async (object: object) =>
    awaited(await planned("apply --force-conflicts", object)).map((one) => one.after);
  assert.deepEqual(await apply(own("Rollout", "canary", "v2")), ["release"]);
  assert.deepEqual(await apply(own("Rollout", "fresh")), ["release"]);
  assert.deepEqual(
    await apply(workload("Rollout", "unscaled", { replicas: 3, template: templateOf("unscaled", "v1") })),
    ["scale"],
  );
  assert.deepEqual(
    await apply(workload("Rollout", "canary", { minReadySeconds: 3, template: templateOf("canary", "v1") })),
    [],
  );
  assert.deepEqual(
    awaited(await planned("helm rollback chart -n web")).map((one) => one.images),
    [["registry.example/app:v1"]],
  );
});

test("a release is not done while the status has the old hash, and fails when its own ReplicaSet times out", async () => {
  const [expected = {}] = awaited(await planned("set image web/canary app=registry.example/app:v2"));
  const verdict = (status: object) =>
    argoRollout.read(
      {
        ...own("Rollout", "canary", "v2"),
        metadata: { name: "canary", generation: 2 },
        status: { observedGeneration: "2", stableRS: expected.from, ...status },
      },
      expected,
    ).kind;
  const timedOut = (hash: string) => ({
    currentPodHash: "new",
    phase: "Degraded",
    message: `ProgressDeadlineExceeded: ReplicaSet "canary-${hash}" has timed out progressing.`,
  });
  assert.equal(verdict({ currentPodHash: expected.from, phase: "Healthy" }), "running");
  assert.equal(verdict(timedOut("earlier")), "running");
  assert.equal(verdict(timedOut("new")), "failed");
  assert.equal(verdict({ currentPodHash: "new", stableRS: "new", phase: "Healthy" }), "succeeded");
});
