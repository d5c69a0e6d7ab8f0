// Tests `set env`, `set resources`, `set config`, `autoscale` and `expand` on the real API server: each gives the object that
// kubectl gives its twin, and its undo gives the first one again. The test plays the CSI driver and KEDA.
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { scaledObjectDefinition } from "../../demo/cluster/controllers/keda.ts";
import { at, type JsonObject, textAt } from "../../src/core/json/json.ts";
import { withStoredAmounts } from "../../src/dispatch/auto-undo/stored-amounts.ts";
import { createBoundClaim, growWhenAsked } from "../cluster/claims.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { lineOf } from "../support/incidents.ts";
import { cardSaying } from "../support/undo-if-worse.ts";
import {
  autoscaler,
  configMap,
  container,
  cronJob,
  deployment,
  kubectlIn,
  variables,
  workload,
} from "./everyday/objects.ts";
import { startStage } from "./everyday/stage.ts";

interface Row {
  readonly about: string;
  /** The first is the target. */
  readonly objects: readonly JsonObject[];
  readonly verb: string;
  readonly words: string;
  /** What follows `kubectl`, where that is not the same command. TARGET stands for the object. */
  readonly kubectl?: string;
  /** Runs after the change. */
  readonly check?: () => Promise<void>;
}

const [namespace, twinNamespace, limitedNamespace] = ["everyday-bot", "everyday-twin", "everyday-limited"];
const cluster = await startTestCluster();
const ours = kubectlIn(cluster, namespace);
const twin = kubectlIn(cluster, twinNamespace);
const limited = kubectlIn(cluster, limitedNamespace);
await createNamespace(cluster, twinNamespace);
await twin.create([scaledObjectDefinition]);
await twin.run("wait --for=condition=Established crd/scaledobjects.keda.sh");
const { env, start, run, undo, undoCommand, returned } = await startStage({ after }, cluster, {
  namespaces: [namespace, limitedNamespace],
  reads: "scaledobjects.keda.sh",
  kinds: "configmaps",
});
after(async () => {
  await twin.run(`delete --wait=false namespace ${namespace} ${twinNamespace} ${limitedNamespace}`);
  await twin.run("delete crd/scaledobjects.keda.sh");
  await cluster.stop();
});

const threeContainers = (name: string, app: JsonObject, proxy: JsonObject) =>
  workload("Deployment", name, {
    initContainers: [container("migrate")],
    containers: [container("app", app), container("proxy", proxy)],
  });
const oneContainer = (kind: string, name: string, app: JsonObject) =>
  workload(kind, name, { containers: [container("app", app)] });
const podName = { name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } };
const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "login" }, stringData: { "a.b": "1", c: "2" } };
const keyOf = (name: string, key: string) => ({ env: [{ name: key, valueFrom: { configMapKeyRef: { name, key } } }] });
const replicasOf = (name: string) => ours.field(`deployment/${name}`, ".spec.replicas");

const rows: readonly Row[] = [
  {
    about: "replaces, adds, empties and removes variables",
    objects: [deployment("plain", { env: variables({ A: "1", KEPT: "x", E: "e", OLD: "o" }) })],
    verb: "set env",
    words: "A=1.10 B=no C=007 D=a=b E= OLD-",
  },
  {
    about: "changes all containers, whose old values differ",
    objects: [threeContainers("all", { env: variables({ A: "1", Z: "z" }) }, { env: variables({ A: "2" }) })],
    verb: "set env",
    words: "A=3",
  },
  {
    about: "changes one container",
    objects: [threeContainers("one", { env: variables({ A: "1" }) }, {})],
    verb: "set env",
    words: "A=3 -c proxy",
  },
  {
    about: "refers to a Secret",
    objects: [deployment("refers"), secret],
    verb: "set env",
    words: "MODE=live --from secret/login --keys a.b --prefix P_",
  },
  {
    about: "refers to all of a ConfigMap",
    objects: [deployment("imports"), configMap("imported", { "log-level": "info" })],
    verb: "set env",
    words: "--from configmap/imported",
  },
  ...["StatefulSet", "DaemonSet"].map((kind) => ({
    about: `replaces a valueFrom in a ${kind}`,
    objects: [oneContainer(kind, kind.toLowerCase(), { env: [podName, ...variables({ Z: "z" })] })],
    verb: "set env",
    words: "POD=fixed",
  })),
  {
    about: "fills an empty variable of a CronJob",
    objects: [cronJob("nightly", { env: variables({ A: "" }) })],
    verb: "set env",
    words: "A=1 B=2",
  },
  {
    about: "changes all containers, whose old amounts differ or are absent",
    objects: [
      threeContainers("sized", { resources: { limits: { memory: "1Gi" } } }, { resources: { requests: { cpu: 0.1 } } }),
    ],
    verb: "set resources",
    words: "--requests cpu=0.3,memory=1.5Gi --limits memory=2Gi",
  },
  {
    about: "changes one container of a StatefulSet",
    objects: [workload("StatefulSet", "store", { containers: [container("app"), container("proxy")] })],
    verb: "set resources",
    words: "-c proxy --requests memory=0.1Gi --limits cpu=1000m,memory=1000M",
  },
  {
    about: "restarts only the users of the changed keys",
    objects: [
      configMap("settings", { LEVEL: "info", OTHER: "x", OLD: "o" }),
      deployment("reads-all", { envFrom: [{ configMapRef: { name: "settings" } }] }),
      deployment("reads-other", keyOf("settings", "OTHER")),
    ],
    verb: "set config",
    words: "LEVEL=1.10 NEW=no EMPTY= OLD-",
    kubectl: 'patch TARGET -p {"data":{"LEVEL":"1.10","NEW":"no","EMPTY":"","OLD":null}}',
    async check() {
      assert.notEqual(await ours.restartedAt("reads-all"), "");
      assert.equal(await ours.field("deployment/reads-all", ".status.observedGeneration"), "2");
      assert.equal(await ours.restartedAt("reads-other"), "");
    },
  },
  {
    about: "removes the last key",
    objects: [configMap("last", { ONLY: "007" })],
    verb: "set config",
    words: "ONLY-",
    kubectl: 'patch TARGET -p {"data":{"ONLY":null}}',
  },
  {
    about: "is done when the real controller has scaled the workload",
    objects: [autoscaler("scaled", { maxReplicas: 3 }), deployment("scaled")],
    verb: "autoscale",
    words: "--min 2 --max 4",
    kubectl: 'patch TARGET -p {"spec":{"minReplicas":2,"maxReplicas":4}}',
    check: async () => assert.equal(await replicasOf("scaled"), "2"),
  },
];

const nameOf = (object: JsonObject | undefined) =>
  `${textAt(object, "kind").toLowerCase()}/${textAt(object, "metadata", "name")}`;

async function compareWithKubectl({ objects, verb, words, kubectl, check }: Row): Promise<void> {
  const target = nameOf(objects[0]);
  await Promise.all([ours.create(objects), twin.create(objects)]);
  for (const one of objects) if (one.apiVersion === "apps/v1") await ours.rolledOut(nameOf(one));
  const before = await ours.stored(target);
  await twin.run(kubectl?.replace("TARGET", target) ?? `${verb} ${target} ${words}`);
  const card = await run(`${verb} ${namespace}/${target} ${words}`);
  assert.deepEqual(await ours.stored(target), await twin.stored(target));
  await check?.();
  await undo(card);
  assert.deepEqual(await ours.stored(target), before);
}

describe("everyday changes on the cluster", { concurrency: 2 }, () => {
  test("a change for a time returns", async () => {
    await ours.create([deployment("timed", { env: [podName, ...variables({ LEVEL: "info" })] })]);
    await ours.rolledOut("deployment/timed");
    const before = await ours.stored("deployment/timed");
    const card = await run(`set env ${namespace}/timed LEVEL=debug POD=fixed TRACE=1 for 1m`);
    assert.equal(await ours.field("deployment/timed", ".spec..env[*].value"), "fixed debug 1");
    await returned(card);
    assert.deepEqual(await ours.stored("deployment/timed"), before);
  });

  for (const row of rows)
    test(`${row.verb} ${row.about}, as kubectl does, and is undone`, () => compareWithKubectl(row));

  // kubectl's strategic merge patch mishandles such a list, so there is no twin.
  test("set env changes a variable whose name occurs twice", async () => {
    await ours.create([deployment("twice", { env: [...variables({ A: "1", B: "2" }), ...variables({ A: "3" })] })]);
    await ours.rolledOut("deployment/twice");
    const before = await ours.stored("deployment/twice");
    const card = await run(`set env ${namespace}/twice A-`);
    assert.deepEqual(JSON.parse(await ours.field("deployment/twice", ".spec..env")), variables({ B: "2" }));
    await undo(card);
    assert.deepEqual(await ours.stored("deployment/twice"), before);
  });

  test("set resources foretells what a quota and a LimitRange do to the new pods", async () => {
    const policy = (kind: string, spec: JsonObject) => ({ apiVersion: "v1", kind, metadata: { name: "team" }, spec });
    const small = { resources: { limits: { cpu: "100m", memory: "100Mi" } } };
    await limited.create([
      policy("ResourceQuota", { hard: { "limits.memory": "1Gi" } }),
      policy("LimitRange", { limits: [{ type: "Container", max: { cpu: "1" } }] }),
      ...["fits", "surges", "large"].map((name) => deployment(name, small)),
    ]);
    await limited.run("wait --for=condition=Available deployment --all --timeout=60s");
    assert.match(lineOf(await run(`set resources ${limitedNamespace}/fits --limits cpu=1`)), /It fits the quota and/);
    await limited.run(String.raw`wait quota/team --for=jsonpath={.status.used.limits\.memory}=300Mi`);
    for (const [name, limit, foretold, refusal] of [
      ["surges", "memory=800Mi", /Quota team stops the rollout/, /exceeded quota: team/],
      ["large", "cpu=2", /LimitRange team refuses the new pods/, /maximum cpu usage per Container is 1/],
    ] as const) {
      assert.match(lineOf(await start(`set resources ${limitedNamespace}/${name} --limits ${limit}`)), foretold);
      await until({ what: "the refusal of a pod", withinMs: 30_000, everyMs: 1_000 }, async () => {
        assert.match(await limited.field(`deployment/${name}`, ".status.conditions[*].message"), refusal);
        return true;
      });
    }
  });

  test("the automatic undo spells amounts as the server does", async () => {
    const amounts = [0.5, 2, "1000m", "1500m", "1.5Gi", "1024Mi", "1000M", "0.1Gi", "1.5e9", "1e3", "1000000", "0Mi"];
    const containers = amounts.map((memory, index) => container(`c${index}`, { resources: { limits: { memory } } }));
    const written = workload("Deployment", "amounts", { containers });
    const stored = JSON.parse(await ours.create([written], "--dry-run=server", "-o=json"));
    const spelled = (object: JsonObject) =>
      amounts.map((_, index) => at(object, "spec", "template", "spec", "containers", index, "resources"));
    assert.deepEqual(spelled(withStoredAmounts(written)), spelled(stored));
  });

  test("autoscale edits a ScaledObject, waits for KEDA's HPA, and is undone", async () => {
    const spec = { scaleTargetRef: { name: "queue" }, minReplicaCount: 1, triggers: [{ type: "rabbitmq" }] };
    const scaled = { apiVersion: "keda.sh/v1alpha1", kind: "ScaledObject", metadata: { name: "queue" }, spec };
    await ours.create([deployment("queue"), scaled]);
    const uid = await ours.field("scaledobject/queue", ".metadata.uid");
    const owner = { apiVersion: scaled.apiVersion, kind: scaled.kind, name: "queue", uid, controller: true };
    const metadata = { name: "keda-hpa-queue", ownerReferences: [owner] };
    await ours.create([{ ...autoscaler("queue", { maxReplicas: 100 }), metadata }]);
    await ours.run(
      'patch scaledobject/queue --subresource=status --type=merge -p {"status":{"hpaName":"keda-hpa-queue"}}',
    );
    const before = await ours.stored("scaledobject/queue");
    const playKeda = async (minReplicas: number, maxReplicas: number) => {
      await ours.run(`wait scaledobject/queue --for=jsonpath={.spec.minReplicaCount}=${minReplicas} --timeout=60s`);
      await ours.run("patch hpa/keda-hpa-queue -p", JSON.stringify({ spec: { minReplicas, maxReplicas } }));
    };
    const card = await start(`autoscale ${namespace}/deployment/queue --min 2 --max 5`);
    await cardSaying(env, card, /Waiting for KEDA/);
    await playKeda(2, 5);
    await cardSaying(env, card, /Done and verified/);
    assert.equal(await ours.field("scaledobject/queue", ".spec.maxReplicaCount"), "5");
    assert.equal(await replicasOf("queue"), "2");
    const back = await start(undoCommand(card) ?? assert.fail("no undo"));
    await playKeda(1, 100);
    await cardSaying(env, back, /Done and verified/);
    assert.deepEqual(await ours.stored("scaledobject/queue"), before);
  });

  test("expand gives the claim that kubectl gives, and has no undo", async () => {
    for (const one of [namespace, twinNamespace])
      await createBoundClaim(cluster, { namespace: one, name: "data", size: "1Gi" });
    await twin.run('patch pvc/data -p {"spec":{"resources":{"requests":{"storage":"1.5Gi"}}}}');
    const card = await start(`expand ${namespace}/pvc/data 1.5Gi`);
    await growWhenAsked(cluster, { namespace, name: "data", size: "1536Mi" });
    await cardSaying(env, card, /Done and verified/);
    assert.deepEqual(await ours.stored("pvc/data"), await twin.stored("pvc/data"));
    assert.equal(undoCommand(card), undefined);
  });
});

test("the bot has logged no error", () => {
  assert.deepEqual(
    env.faults.filter((fault) => fault.startsWith("error")),
    [],
  );
});
