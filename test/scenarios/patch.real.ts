// Sends generated patches through the bot and through the real kubectl, and compares the objects. Each undo restores its object.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import * as fc from "fast-check";
import { type Json, listAt, mapAt } from "../../src/core/json/json.ts";
import { formatShellWords } from "../../src/core/verbs/shell-words.ts";
import { normalizeObject } from "../../src/kubernetes/normalise.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { cardOf, requestIn, sendCommand } from "../support/chat.ts";
import { oneLead, withRules } from "../support/own-rules.ts";
import { isFullRun } from "../support/property-runs.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, startBotEnv } from "../support/test-env.ts";
import { configMap, container, deployment, kubectlIn, variables } from "./everyday/objects.ts";
import { patchArguments } from "./everyday/patches.ts";
import { chatSteps } from "./everyday/stage.ts";

const namespace = "patched";
const node = "patched-node";
const password = "k8Tq2xVb9mWz4Lr7";
const cluster = await startTestCluster();
const kubectl = kubectlIn(cluster, namespace);
await createNamespace(cluster, namespace);
const parts = variables({ A: "1", B: "2", C: "3" });
const idle = (name: string, env: Json) => {
  const object = deployment(name, { env });
  return { ...object, spec: { ...mapAt(object, "spec"), replicas: 0 } };
};
// The lines name the kind without its group, so no other file on the shared cluster may define a Gizmo.
const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
await kubectl.create([
  {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "gizmos.patched.example" },
    spec: {
      group: "patched.example",
      scope: "Namespaced",
      names: { kind: "Gizmo", plural: "gizmos" },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  },
  { apiVersion: "v1", kind: "Node", metadata: { name: node }, spec: { unschedulable: true } },
  { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "bot" } },
  idle("web", parts),
  idle("vault", variables({ DB_PASSWORD: password })),
  configMap("web", { A: "1" }),
]);
await kubectl.run("wait --for=condition=Established crd/gizmos.patched.example");
await kubectl.create([{ apiVersion: "patched.example/v1", kind: "Gizmo", metadata: { name: "web" }, spec: { parts } }]);
await kubectl.run(
  `create clusterrolebinding ${namespace} --clusterrole=cluster-admin --serviceaccount=${namespace}:bot`,
);
const token = (await kubectl.run("create token bot")).trim();
const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
const kubeconfig = join(directory, "kubeconfig");
writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
const rules = withRules([
  { name: "changes", when: { actions: "change" }, approvals: oneLead },
  { name: "stuck", when: { actions: "change", risks: ["forced-deletion", "finalizer-removal"] }, approvals: oneLead },
]);
const config = (text: string) => `${rules(text)}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;
const env = await startBotEnv({ after }, { directory, kubeconfig, context: "bot", config });
await env.startBot({ pace: noRateLimit });
const { run, undo } = chatSteps(env);
after(async () => {
  await kubectl.run(
    `delete --wait=false ns/${namespace} node/${node} clusterrolebinding/${namespace} crd/gizmos.patched.example`,
  );
  await cluster.stop();
});

/** Without what controllers write. Taints have no order. */
function comparable(text: string): Json {
  const { metadata, ...rest } = normalizeObject(JSON.parse(text));
  const { "deployment.kubernetes.io/revision": _, ...annotations } = mapAt(metadata, "annotations");
  if (rest.kind !== "Node") return { ...rest, labels: mapAt(metadata, "labels"), annotations };
  const taints = listAt(rest, "spec", "taints").map((taint) => JSON.stringify(taint));
  return taints.filter((taint) => !taint.includes("node.kubernetes.io")).toSorted();
}

const seed = Number(process.env.PROPERTY_SEED ?? 1);
const drawn = patchArguments.map((words, at) => fc.sample(words, { seed: seed + at, numRuns: isFullRun ? 15 : 3 }));
const lines = [
  ...(await Promise.all(drawn)).flat(),
  ["annotate", "cm", "web", "last=1"],
  ["patch", "cm", "web", "--type=json", "-p", "- op: remove\n  path: /metadata/annotations"],
  ["patch", "deploy", "web", "-p", "spec: {strategy: {$retainKeys: [type], type: Recreate}}"],
];

test("Guarantee (kubernetes): A patch, a label, an annotation or a taint gives the object that kubectl gives", async (t) => {
  let changed = 0;
  for (const generated of lines) {
    const [verb = "", ...words] = generated.map((word) => (word === "NODE" ? node : word));
    const line = `kubectl ${formatShellWords([verb, ...words])}${verb === "taint" ? "" : ` -n ${namespace}`}`;
    const stored = async () => comparable(await kubectl.run(`get ${words[0]} ${words[1]} -o json`));
    const before = await stored();
    const answer = await sendCommand(env, ana, line);
    let ours = before;
    if (/r-\w{7}/.test(answer)) {
      const card = await run(() => cardOf(env, requestIn(answer)));
      ours = await stored();
      await undo(card);
      assert.deepEqual(await stored(), before, `seed ${seed}, the undo of ${line}`);
      changed += 1;
    }
    await cluster.kubectl("admin", "-n", namespace, verb, ...words);
    assert.deepEqual(ours, await stored(), `seed ${seed}, ${line}: ${answer}`);
  }
  t.diagnostic(`${changed} of ${lines.length} lines changed their object`);
  assert.ok(changed > lines.length / 3);
});

test("the server's complaint about a patch shows nothing of the object", async () => {
  for (const patch of [
    `-p '{"spec":{"nope":1}}'`,
    `--type json -p '[{"op":"add","path":"/spec/template/spec/containers/0/env/0/nope","value":": "}]'`,
    `--type merge -p '{"spec":{"nope":1}}'`,
    `--type merge -p '{"spec":{"replicas":"x"}}'`,
  ]) {
    const answer = await sendCommand(env, ana, `patch ${namespace}/deploy/vault ${patch}`);
    assert.match(answer, /nope|replicas/);
    assert.doesNotMatch(answer, new RegExp(`${password}|DB_PASSWORD`));
  }
});

test("a pod that no kubelet ends goes by force, and an object goes with its last finalizer", async () => {
  const spec = { nodeName: node, serviceAccountName: "bot", containers: [container("app")] };
  await kubectl.create([
    { apiVersion: "v1", kind: "Pod", metadata: { name: "stuck" }, spec },
    { ...configMap("held", {}), metadata: { name: "held", finalizers: ["example.com/hold"] } },
  ]);
  await kubectl.run("delete --wait=false pod/stuck cm/held");
  await run(`kubectl delete pod stuck -n ${namespace} --grace-period=0 --force`);
  await run(`kubectl patch cm held -n ${namespace} -p '{"metadata":{"finalizers":null}}'`);
  await run(`kubectl delete gizmo,cm web -n ${namespace}`);
  assert.equal(await kubectl.run("get --ignore-not-found pod/stuck cm/held cm/web gizmo/web"), "");
});
