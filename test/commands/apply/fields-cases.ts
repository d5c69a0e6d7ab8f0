// Cases for the fields that an apply removes, keeps and names. The sample cluster and a real one both run them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { at, type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import { objectChanges } from "../../../src/core/records/plan.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { remarksOf } from "./bot.ts";
import {
  appPatch,
  containerNames,
  type DeploymentParts,
  deployment,
  envOf,
  podOf,
  type Stage,
  succeeded,
  variables,
} from "./fields-stage.ts";

export function testFields({ bot, namespace, read, create, patch }: Stage): void {
  const workload = (name: string, parts: DeploymentParts = {}) => deployment(namespace, name, parts);
  const object = (kind: string, name: string, rest: JsonObject): JsonObject => ({
    apiVersion: "v1",
    kind,
    metadata: { name, namespace },
    ...rest,
  });
  const apply = async (manifest: JsonObject, flags = "") =>
    remarksOf(succeeded(await bot.run(`apply ${flags}`, manifest)));
  const run = async (text: string) => succeeded(await bot.run(`${text} -n ${namespace}`));

  test("what a request of the bot has set is removed or replaced without a conflict, and named", async () => {
    const file = workload("edited", { app: { env: variables({ MODE: "a" }) } });
    await apply(file);
    await run("set env deploy/edited DEBUG=1 MODE=b");

    assert.match(await bot.diff(file), /^- +- name: DEBUG/m);
    const remarks = await apply(file);
    assert.match(remarks, /Removes containers\[app\]\.env\[DEBUG\] from Deployment edited, set by an earlier request/);
    assert.match(remarks, /Replaces containers\[app\]\.env\[MODE\]\.value of Deployment edited, set by an earlier/);
    assert.deepEqual(envOf(await read(file)), variables({ MODE: "a" }));
  });

  for (const manager of ["kubectl-create", "kubectl", "countersign"])
    test(`what ${manager} has created is the manifest's to change and remove`, async () => {
      const name = `by-${manager}`;
      await create(workload(name, { sidecars: ["proxy"] }), manager);

      const file = workload(name, { app: { image: "app:2" } });
      assert.match(await apply(file), /Removes containers\[proxy\] from/);
      assert.deepEqual(containerNames(await read(file)), ["app"]);
    });

  test("an edit by hand stays and is named, and only --conflicts take removes it", async () => {
    const file = workload("by-hand");
    await apply(file);
    await patch(file, "kubectl-edit", appPatch({ env: variables({ TRACE: "1" }) }));

    const keeps =
      /Deployment by-hand keeps containers\[app\]\.env\[TRACE\], set by kubectl-edit and not in the manifest/;
    assert.match(remarksOf(await bot.plan("apply", file)), keeps);
    assert.match(await bot.diff(file), keeps);
    assert.match(await apply(workload("by-hand", { app: { image: "app:2" } }), "--force-conflicts"), keeps);
    assert.deepEqual(envOf(await read(file)), variables({ TRACE: "1" }));

    const plan = succeeded(await bot.run("apply --conflicts take", file));
    assert.match(plan.risks.find(({ kind }) => kind === "takes-fields")?.says ?? "", /Removes .*TRACE.*kubectl-edit/);
    assert.deepEqual(envOf(await read(file)), []);
  });

  test("even --conflicts take leaves finalizers, holds, and what controllers and Helm have set", async () => {
    const file = object("ConfigMap", "guarded", { data: { a: "1" } });
    await apply(file);
    await patch(file, "countersign", { metadata: { annotations: { "countersign.dev/held-by": "check" } } });
    await patch(file, "kubectl-patch", { metadata: { finalizers: ["acme.example/backup"] }, data: { hand: "1" } });
    await patch(file, "cache-operator", { data: { operator: "1" } });
    await patch(file, "helm", { data: { helm: "1" } });

    const remarks = await apply(file, "--conflicts take");
    const live = await read(file);
    assert.deepEqual(live.data, { a: "1", helm: "1", operator: "1" });
    assert.deepEqual(at(live, "metadata", "finalizers"), ["acme.example/backup"]);
    assert.equal(at(live, "metadata", "annotations", "countersign.dev/held-by"), "check");
    assert.match(remarks, /keeps data\.helm, set by helm/);
    assert.doesNotMatch(remarks, /operator/);
    await patch(file, "kubectl-patch", { metadata: { finalizers: null } });
  });

  test("somebody else's sidecar keeps the image that the bot has set", async () => {
    const file = workload("injected");
    await apply(file);
    await patch(file, "mesh-installer", appPatch({ name: "mesh", image: "mesh:1" }));
    await run("set image deploy/injected mesh=mesh:2");
    await run("set env deploy/injected DEBUG=1 -c app");

    assert.match(await apply(file), /keeps containers\[mesh\], set by mesh-installer/);
    const containers = listAt(podOf(await read(file)), "containers");
    assert.deepEqual(containers.map((item) => [at(item, "image"), at(item, "env")].join()).sort(), [
      "app:1,",
      "mesh:2,",
    ]);
  });

  test("a manifest with only a part of the object leaves the rest", async () => {
    await create(workload("partial", { sidecars: ["proxy"], spec: { replicas: 1 } }), "kubectl-create");

    const file = { ...workload("partial"), spec: { replicas: 2 } };
    assert.match(await apply(file), /Deployment partial keeps .*containers\[proxy\].*, set by kubectl-create/);
    const live = await read(file);
    assert.deepEqual([at(live, "spec", "replicas"), containerNames(live)], [2, ["app", "proxy"]]);
  });

  test("replicas, a pause and the time of a restart stay when the manifest drops them", async () => {
    const first = workload("running", { spec: { replicas: 3, paused: true } });
    const annotations = { "kubectl.kubernetes.io/restartedAt": "2026-01-01T00:00:00Z" };
    const template = { metadata: { labels: { app: "running" }, annotations }, spec: podOf(first) };
    await apply({ ...first, spec: { ...mapAt(first, "spec"), template } });

    assert.match(remarksOf(await bot.plan("apply", workload("running", { spec: { replicas: null } }))), /^already-so/);
    for (const image of ["app:2", "app:3"]) {
      const remarks = await apply(workload("running", { app: { image } }));
      assert.match(remarks, /keeps “replicas: 3”.*\n.*keeps “paused: true”.*\n.*keeps “restartedAt: 2026/);
    }
    const { spec } = await read(first);
    assert.deepEqual([at(spec, "replicas"), at(spec, "paused")], [3, true]);
    assert.deepEqual(at(spec, "template", "metadata", "annotations"), annotations);
  });

  test("the manifest's count replaces the bot's own scale, but not an autoscaler's", async () => {
    const file = workload("scaled", { spec: { replicas: 2 } });
    await apply(file);
    await run("scale deploy/scaled 3");
    await apply(file);
    assert.equal(at(await read(file), "spec", "replicas"), 2);

    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "scaled" };
    const autoscaler = object("HorizontalPodAutoscaler", "scaler", { spec: { scaleTargetRef, maxReplicas: 9 } });
    await create({ ...autoscaler, apiVersion: "autoscaling/v2" }, "kubectl-create");
    const remarks = await apply(workload("scaled", { app: { image: "app:2" }, spec: { replicas: 5 } }));
    assert.match(remarks, /Ignores “replicas: 5” of Deployment scaled, because HorizontalPodAutoscaler scaler sets/);
    assert.equal(at(await read(file), "spec", "replicas"), 2);
  });

  const fromField = [{ name: "URL", valueFrom: { fieldRef: { apiVersion: "v1", fieldPath: "metadata.name" } } }];

  test("a variable changes from a value to a reference, in the manifest's order", async () => {
    const first = workload("reference", { app: { env: variables({ A: "1", URL: "x", B: "2" }) } });
    await create(first, "kubectl-client-side-apply");

    const env = [...variables({ B: "2", NEW: "3" }), ...fromField];
    await apply(workload("reference", { app: { env } }));
    assert.deepEqual(envOf(await read(first)), env);
  });

  test("where a value by hand is in the way of a reference, the refusal says how to remove it", async () => {
    await apply(workload("in-the-way"));
    const file = workload("in-the-way", { app: { env: fromField } });
    await patch(file, "kubectl-set", appPatch({ env: variables({ URL: "x" }) }));

    const refusal = await bot.plan("apply", file);
    assert.match(isRefusal(refusal) ? refusal.hint : "", /add --conflicts take/);
    await apply(file, "--conflicts take");
    assert.deepEqual(envOf(await read(file)), fromField);
  });

  test("a Deployment changes to Recreate, whoever owns the defaults of its rolling update", async () => {
    await create(workload("recreate-a"), "kubectl-client-side-apply");
    await apply(workload("recreate-b"));

    for (const name of ["recreate-a", "recreate-b"]) {
      const file = workload(name, { spec: { strategy: { type: "Recreate" } } });
      await apply(file);
      assert.deepEqual(at(await read(file), "spec", "strategy"), { type: "Recreate" });
    }
  });

  test("of a variable that is listed twice, the last one is applied", async () => {
    const env = [...variables({ MODE: "a", B: "1" }), ...variables({ MODE: "b" })];
    const file = workload("twice", { app: { env } });
    assert.match(await apply(file), /Deployment twice lists env\[MODE\] more than once\. Only the last one is applied/);
    assert.deepEqual(envOf(await read(file)), variables({ B: "1", MODE: "b" }));
  });

  test("the server's copy of a field goes with it", async () => {
    await apply(workload("account", { pod: { serviceAccountName: "reports" } }));
    await apply(workload("account"));
    const pod = podOf(await read(workload("account")));
    assert.deepEqual([pod.serviceAccountName, pod.serviceAccount], [undefined, undefined]);

    await apply(object("Secret", "texts", { stringData: { kept: "first-value", gone: "second-value" } }));
    const secret = object("Secret", "texts", { stringData: { kept: "first-value" } });
    await apply(secret);
    assert.deepEqual(Object.keys(mapAt(await read(secret), "data")), ["kept"]);
  });

  test("a Secret keeps the keys of kubectl create, and not those that the bot created it with", async () => {
    for (const [manager, keys] of Object.entries({ "kubectl-create": ["a", "b"], countersign: ["a"] })) {
      await create(object("Secret", manager, { stringData: { a: "first-value", b: "second-value" } }), manager);
      const file = object("Secret", manager, { stringData: { a: "third-value" } });
      assert.match(await apply(file), /data\.b/);
      assert.deepEqual(Object.keys(mapAt(await read(file), "data")), keys);
    }
  });

  test("a plain Pod is planned the same each time, written as planned, and applied again", async () => {
    const tolerations = [{ key: "pool", operator: "Exists" }];
    const pod = (image: string) =>
      object("Pod", "tool", { spec: { ...podOf(workload("tool", { app: { image } })), tolerations } });
    const { digest, risks } = succeeded(await bot.plan("apply", pod("tool:1")));
    assert.ok(risks.every(({ level }) => level === "low"));
    assert.equal(succeeded(await bot.run("apply", pod("tool:1"))).digest, digest);
    assert.match(textAt(await read(pod("")), "spec", "volumes", 0, "name"), /^kube-api-access-\w{5}$/);

    assert.match(remarksOf(await bot.plan("apply", pod("tool:1"))), /^already-so[^\n]*$/);
    await apply(pod("tool:2"));
  });

  test("a new Service's address is in no digest, and a stored plan that has one keeps its digest", async () => {
    const service = (name: string) => object("Service", name, { spec: { type: "NodePort", ports: [{ port: 80 }] } });
    const plan = succeeded(await bot.plan("apply", service("first")));
    await apply(service("second"));
    assert.equal(succeeded(await bot.plan("apply", service("first"))).digest, plan.digest);

    const change = objectChanges(plan.changes)[0] ?? assert.fail("no change");
    assert.equal(at(change.after, "spec", "clusterIP"), "allocated");
    const after = { ...change.after, spec: { ...mapAt(change.after, "spec"), clusterIP: "10.96.9.9" } };
    const again = succeeded(await bot.plan("apply", service("first"), [{ ...change, after }]));
    assert.deepEqual(objectChanges(again.changes)[0]?.after, after);
  });

  test("a new Job's uid is in no digest", async () => {
    const template = { spec: podOf(workload("job", { pod: { restartPolicy: "Never" } })) };
    const job = (name: string) => ({ ...object("Job", name, { spec: { template } }), apiVersion: "batch/v1" });
    const digest = succeeded(await bot.plan("apply", job("applied"))).digest;
    assert.equal(succeeded(await bot.run("apply", job("applied"))).digest, digest);
    await create(job("created"), "kubectl-create");

    for (const file of [job("applied"), job("created")])
      assert.match(remarksOf(await bot.plan("apply", file)), /^already-so/);
  });

  test("an undo brings an object back, and the next apply has no conflict with it", async () => {
    const first = workload("back", { app: { env: fromField, ports: [{ containerPort: 80 }] }, sidecars: ["proxy"] });
    await apply(first);
    await run("set env deploy/back DEBUG=1 -c app");
    await patch(first, "kubectl-label", { metadata: { labels: { team: "shop" } } });
    const before = await read(first);

    const spec = { replicas: 2, paused: true, strategy: { type: "Recreate" } };
    const second = workload("back", { app: { env: variables({ URL: "x" }) }, spec });
    succeeded(await bot.undo(succeeded(await bot.run("apply", second))));
    assert.deepEqual((await read(first)).spec, before.spec);

    await apply(second);
    assert.deepEqual(containerNames(await read(first)), ["app"]);
  });
}
