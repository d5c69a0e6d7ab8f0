// Tests the plans for a Deployment whose pods an Argo Rollout runs.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { releaseOf, rollout, rolloutDefinition } from "../../demo/cluster/seed/rollouts.ts";
import { namespace, selectorOf } from "../../demo/cluster/seed/workload.ts";
import { draft } from "../../src/changes/drafts/change.ts";
import type { Cluster, Clusters } from "../../src/core/ports/clusters.ts";
import { objectChanges, type Plan } from "../../src/core/records/plan.ts";
import { isRefusal, refuse } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { watchTemplate } from "../../src/dispatch/execute/watch-template.ts";
import { throughRollouts } from "../../src/dispatch/plan/through-rollouts.ts";
import { argoRollout } from "../../src/kubernetes/judges/argo-rollout.ts";
import { readWithRollouts } from "../../src/kubernetes/live/with-rollouts.ts";
import { openVerbHarness, type VerbHarness } from "./harness.ts";
import { plainTextOf } from "./make.ts";

const deployment = (name: string, tag: string, replicas = 0) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name, namespace: "web" },
  spec: { replicas, selector: { matchLabels: selectorOf(name) }, template: releaseOf(name, tag) },
});
const referring = (name: string, to: string) => ({
  ...rollout(name, {
    selector: { matchLabels: selectorOf(to) },
    workloadRef: { apiVersion: "apps/v1", kind: "Deployment", name: to },
  }),
  metadata: { name, namespace: "web" },
});

const directory = mkdtempSync(join(tmpdir(), "workload-ref-"));
let bench: VerbHarness;
before(async () => {
  // Planning a rollback only looks whether the program exists.
  writeFileSync(join(directory, "helm"), "");
  const revisions = ["superseded", "deployed"].map((status, index) =>
    revisionSecret({ name: "till", revision: index + 1, status, objects: [deployment("till", `v${index + 1}`)] }),
  );
  const objects = [deployment("till", "v2"), referring("cash", "till"), deployment("plain", "v1", 1)];
  bench = await openVerbHarness(
    { checks: { denies: () => null, risksOf: () => [], memory: async () => null } },
    [rolloutDefinition, namespace("web", {}), ...objects, ...revisions],
    directory,
  );
});
after(async () => {
  await bench.close();
  rmSync(directory, { recursive: true });
});

async function planned(command: string, ...documents: readonly object[]): Promise<Plan> {
  const plan = await bench.plan(command, documents.map((one) => JSON.stringify(one)).join("\n---\n") || undefined);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return plan;
}

async function refusalOf(command: string): Promise<string> {
  const plan = await bench.plan(command);
  assert.ok(isRefusal(plan), command);
  return plainTextOf(plan);
}

const followed = ({ goals }: Plan) =>
  goals.flatMap((goal) => ("object" in goal ? `${goal.object.kind.kind} ${goal.object.name}` : []));

/** The same cluster, with some of its methods replaced. */
function clustersWith(changed: (real: Cluster) => Partial<Cluster>): Clusters {
  const real = bench.ports.clusters.get("production");
  assert.ok(real !== null);
  const own = changed(real);
  const cluster = new Proxy(real, {
    get: (_, key) => {
      const value = Reflect.get(own, key) ?? Reflect.get(real, key);
      return typeof value === "function" ? value.bind(real) : value;
    },
  });
  return { ...bench.ports.clusters, get: () => cluster };
}

test("Guarantee (delivery): When “apply” or Helm changes a Deployment, the bot watches the Rollout that takes its template from that Deployment", async () => {
  const applied = await planned("apply --force-conflicts", deployment("till", "v3"));
  assert.deepEqual(followed(applied), ["Rollout cash"]);
  assert.equal(applied.typedObjects?.[0]?.object.name, "cash", "the policy is asked about it");
  assert.match(applied.highlights?.join() ?? "", /run by Rollout cash/);
  assert.ok(applied.risks.some(({ kind }) => kind === "all-pods-restart"));
  assert.deepEqual(followed(await planned("helm rollback till -n web")).slice(1), ["Rollout cash"]);
  const withOwnPods = await planned("apply --force-conflicts", deployment("till", "v3", 2));
  assert.deepEqual(followed(withOwnPods), ["Deployment till", "Rollout cash"]);
  const created = await planned("apply", deployment("fresh", "v1"), referring("fresh", "fresh"));
  assert.ok(created.goals.some((goal) => goal.kind === "status" && goal.object.name === "fresh"));
  assert.match((await planned("delete web/deployment/till")).highlights?.join() ?? "", /Rollout cash.*no pod template/);
});

test("helm status, resize, a drill and a rollback without history name the Rollout", async () => {
  assert.match(await bench.read("helm status till -n web"), /run by Rollout cash: Revision 1 has 100%/);
  assert.match(await refusalOf("resize web/till to 6"), /`\/ops resize production:web\/rollout\/cash to 6`/);
  assert.match((await planned("resize production:web/rollout/cash to 6")).title, /from 4 to 6/);
  assert.match(
    await refusalOf("drill start service-down web/till"),
    /`\/ops drill start service-down production:web\/rollout\/cash for 30m`/,
  );
  assert.match(await refusalOf("rollback web/till"), /`\/ops rollback production:web\/rollout\/cash`/);
});

test("set image refuses two images for one container", async () => {
  assert.match(await refusalOf("set image web/plain plain=a:1 plain=a:2"), /plain=a:1` or `.*plain=a:2`/);
});

test("Guarantee (delivery): A person who may not list Rollouts can't change a Deployment whose pods are run by a Rollout", async () => {
  const forbidden = refuse("cluster-forbids", "You may not list them.", "Your access: `/ops whoami`");
  const without = (...kinds: readonly string[]) =>
    clustersWith((real) => ({
      list: async (query) => (kinds.includes(query.kind.kind) ? forbidden : real.list(query)),
    }));
  const outcomes = async (name: string, clusters: Clusters) => {
    const plan = await planned(`set image web/${name} *=registry.example/other:v9`);
    const [change] = objectChanges(plan.changes);
    assert.ok(change !== undefined);
    const read = await readWithRollouts(clusters, change.object);
    const made = await throughRollouts(clusters, draft({ ...plan, highlights: [] }), plan.changes);
    assert.equal(isRefusal(read), isRefusal(made));
    return isRefusal(made) ? made.message : (made.highlights ?? []).join();
  };
  assert.match(await outcomes("till", without("Rollout")), /^Rollout cash may run the pods/);
  assert.match(await outcomes("till", without("Rollout", "ReplicaSet")), /^A Rollout may run the pods/);
  assert.equal(await outcomes("plain", without("Rollout")), "");
  assert.match(await outcomes("plain", without("Rollout", "ReplicaSet")), /Only the pods of Deployments are verified/);
});

test("the plan of an ordinary Deployment stays as it is, and costs no call without the CRD", async () => {
  const plan = await planned("restart web/plain");
  assert.equal(await throughRollouts(bench.ports.clusters, plan, plan.changes), plan);
  const clusters = clustersWith(() => ({ kinds: async () => [], list: () => assert.fail("a list") }));
  assert.equal(await throughRollouts(clusters, plan, plan.changes), plan);
});

test("a Rollout is not done before it has seen the new template, nor with a template that replaced it", async () => {
  const status = { phase: "Healthy", currentPodHash: "a", stableRS: "a", observedGeneration: "1" };
  const having = (workloadObservedGeneration: string) => ({
    ...referring("cash", "till"),
    metadata: { generation: 1 },
    status: { ...status, workloadObservedGeneration },
  });
  const expected = { after: "template", deployment: "till", generation: 5 };
  assert.deepEqual(
    ["4", "5"].map((seen) => argoRollout.read(having(seen), expected).kind),
    ["running", "succeeded"],
  );
  const [goal] = (await planned("set image web/till *=registry.example/till:v3")).goals;
  assert.ok(goal?.kind === "status");
  const tags = ["v3", "v4"];
  const cluster = clustersWith(() => ({
    readToWrite: async () => deployment("till", tags.shift() ?? ""),
    follow: async () => ({ kind: "reached", message: "" }),
  })).get("production");
  assert.ok(cluster !== null);
  const following = { clock: systemClock, signal: new AbortController().signal, progress: () => undefined };
  assert.match(
    (await watchTemplate(cluster, goal, following)).message,
    /changed the template of Deployment till again/,
  );
});
