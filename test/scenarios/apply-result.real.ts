// Applies Jobs, Services and changed configuration on the real control plane, with the rights that `countersign rbac` prints.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { type JsonObject, mapAt } from "../../src/core/json/json.ts";
import { startTestCluster } from "../cluster/start.ts";
import { applySteps, goodImage, job, pod, secret, service } from "../support/applied.ts";
import { configMap, user } from "../support/config-maps.ts";
import { kubectlIn } from "./everyday/objects.ts";
import { startStage } from "./everyday/stage.ts";

const namespace = "apply-result";
const cluster = await startTestCluster();
const kubectl = kubectlIn(cluster, namespace);
const kinds = "deployments.apps,replicasets.apps,configmaps,secrets,pods,services,jobs.batch";
const { env } = await startStage({ after }, cluster, { namespaces: [namespace], reads: "secrets", kinds });
const { apply } = applySteps(env, namespace);
after(async () => {
  await kubectl.run(`delete --wait=false ns/${namespace}`);
  await cluster.stop();
});

function failing(name: string, spec: JsonObject = {}): JsonObject {
  const metadata = { annotations: { "countersign.test/fate": "fail" } };
  return job(name, goodImage, { ...spec, template: { ...mapAt(job(name), "spec", "template"), metadata } });
}

test("a Job is followed to its end", async () => {
  assert.match(await apply([job("seed")]), /Done and verified.*Job seed succeeded/s);
  assert.match(
    await apply([failing("migrate")]),
    /Job migrate failed: .*backoff limit\. Its container main exited with code 1/,
  );
});

test("Jobs that the cluster deletes at their end are judged by it, also after many further writes", async () => {
  const ttl = { ttlSecondsAfterFinished: 0 };
  const maps = (prefix: string) =>
    Array.from({ length: 28 }, (_, index) => configMap(`${prefix}-${index}`, { a: "1" }));
  assert.match(await apply([job("brief", goodImage, ttl), ...maps("one")]), /Done and verified\. 1 Job succeeded/);
  assert.match(await apply([failing("brief-bad", ttl), ...maps("two")]), /Failed\. Job brief-bad failed/);
});

test("a pod and a bare ReplicaSet are verified by their readiness", async () => {
  const result = await apply([pod("tool"), user("bare", {}, { kind: "ReplicaSet" })]);
  assert.match(result, /Done and verified\. Pod tool is ready\. ReplicaSet bare: 1 of 1 replicas are ready\./);
});

test("a Service is verified by its endpoints", async () => {
  assert.match(
    await apply([user("front", {}), service("front", "front")]),
    /verified.*Service front has 1 ready endpoint/s,
  );
  assert.match(
    await apply([user("back", {}), service("back", "bakc")]),
    /Not confirmed: Service back has no endpoints/,
  );
  assert.match(await apply([service("early", "early")]), /Done\. Service early has no endpoints/);
});

test("a workload is restarted once for a changed ConfigMap and a changed Secret", async () => {
  const sources = (word: string) => [
    configMap("flags", { WORD: word }),
    secret("login", { word: `${word}-pass-word` }),
  ];
  const envFrom = [{ configMapRef: { name: "flags" } }, { secretRef: { name: "login" } }];
  await apply([...sources("maple"), user("reader", { container: { envFrom } })]);
  assert.equal(await kubectl.restartedAt("reader"), "");

  assert.match(await apply(sources("birch")), /Done and verified.*Rolled out with them: Deployment reader/s);
  assert.notEqual(await kubectl.restartedAt("reader"), "");
  assert.equal(
    await kubectl.field("deployment/reader", String.raw`.metadata.annotations.deployment\.kubernetes\.io/revision`),
    "2",
  );
});
