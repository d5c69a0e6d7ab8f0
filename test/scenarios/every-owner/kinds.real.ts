// Tries every verb that edits on every kind of workload, with its undo and its automatic undo, under the real controllers.
// The bot has only the rights that `countersign rbac` prints.
// The test plays the CSI driver, and the kubelet of a pod that begins to crash.

import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { rolloutDefinition } from "../../../demo/cluster/seed/rollouts.ts";
import type { Message } from "../../../demo/slack/records.ts";
import { verbs } from "../../../src/commands/index.ts";
import { at, type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import { undoIfWorseParam } from "../../../src/core/verbs/undo-if-worse.ts";
import { createBoundClaim, growWhenAsked } from "../../cluster/claims.ts";
import { startArgoRollouts } from "../../cluster/company/rollouts.ts";
import { startTestCluster } from "../../cluster/start.ts";
import { createNamespace } from "../../cluster/test-cluster.ts";
import { idOf, oneApproval, sendCommand } from "../../support/chat.ts";
import { waitForPost } from "../../support/incidents.ts";
import { startStaging } from "../../support/promotion.ts";
import { noRateLimit } from "../../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../../support/test-env.ts";
import { cardSaying } from "../../support/undo-if-worse.ts";
import { kubectlIn } from "../everyday/objects.ts";
import { chatSteps, createBotAccount, grantPrintedRights } from "../everyday/stage.ts";
import { type Row, rows, workloadKinds } from "./rows.ts";
import { rowFor, stateIn, type Target, targetOf, workload } from "./workload.ts";

interface Case extends Row, Target {
  readonly verb: string;
}

const cases: readonly Case[] = Object.entries(rows)
  .flatMap(([verb, all]) =>
    all.flatMap((row) => (row.kinds ?? workloadKinds).map((kind) => ({ ...rowFor(row, kind), verb }))),
  )
  .map((one, index) => ({ ...one, name: `web${index + 10}` }));

const namespace = "every-kind";
const cluster = await startTestCluster();
const kubectl = kubectlIn(cluster, namespace);
await createNamespace(cluster, namespace);
await startArgoRollouts({ after }, cluster, namespace);

const staging = await startStaging({ after });
staging.cluster.objects.put(rolloutDefinition);
for (const one of cases.filter(({ verb }) => verb === "promotion"))
  staging.cluster.objects.put(workload(one, { tag: "v2" }));
staging.cluster.advance(5_000);

const settings = `promotion: { environments: [staging, production], namespaces: [{ staging: shop, production: ${namespace} }] }
limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }`;
/** `patch` works only on the kinds that an admin names. */
const patched = "deployments.apps,statefulsets.apps,daemonsets.apps,rollouts.argoproj.io";
const env = await startBotEnv(
  { after },
  {
    ...(await createBotAccount(cluster, namespace)),
    config: (text) => staging.config(oneApproval(text)).replace(/^promotion:.*/m, settings),
  },
);
await grantPrintedRights(cluster, namespace, [
  "--config",
  env.configFile,
  "--cluster",
  "production",
  "--kinds",
  patched,
]);
await env.startBot({ pace: noRateLimit });
const { start, run, undo, undoCommand } = chatSteps(env);
after(async () => {
  await kubectl.run(`delete --wait=false namespace ${namespace}`);
  await cluster.stop();
});

const create = (object: JsonObject) =>
  kubectl.create([{ ...object, metadata: { ...mapAt(object, "metadata"), namespace } }]);
const read = async (what: string): Promise<JsonObject> => JSON.parse(await kubectl.run(`get ${what} -o json`));

const typed = (one: Case, command: string): string =>
  command.replace("NAME", `${command.startsWith("promote") ? "" : "production:"}${namespace}/${targetOf(one)}`);

async function install(one: Case): Promise<void> {
  const { name, kind, verb, beside } = one;
  if (verb === "expand") await createBoundClaim(cluster, { namespace, name, size: String(beside?.value) });
  else if (beside !== undefined) await create(beside.make(name, beside.value, one.kind));

  const more = verb === "set config" ? { envFrom: [{ configMapRef: { name } }] } : {};
  await create(workload(one, { more }));
  if (kind === "Rollout")
    await kubectl.run(`wait rollout/${name} --for=jsonpath={.status.phase}=Healthy --timeout=60s`);
  else await kubectl.rolledOut(`${kind}/${name}`);
}

async function stateOf({ name, kind, beside }: Case): Promise<string> {
  if (beside === undefined) return stateIn(await read(`${kind}/${name}`));
  const object = await read(`${beside.make(name, beside.value).kind}/${name}`);
  return String(at(object, ...beside.path));
}

/** Returns its name. A StatefulSet begins with its last pod, as a release that crashes would. */
async function crashLastPod({ name }: Case): Promise<string> {
  const pods = listAt(await read(`pods -l app=${name}`), "items");
  const pod = pods.findLast((one) => at(one, "metadata", "deletionTimestamp") === undefined);
  const state = { waiting: { reason: "CrashLoopBackOff" } };
  const status = {
    conditions: [{ type: "Ready", status: "False", lastTransitionTime: new Date().toISOString() }],
    containerStatuses: [{ name: "app", image: "web", imageID: "web", ready: false, restartCount: 3, state }],
  };
  const podName = textAt(pod, "metadata", "name");
  await kubectl.run(`patch pod/${podName} --subresource=status --type=merge -p`, JSON.stringify({ status }));
  return podName;
}

async function deleteWhenCalled(card: Message, pod: string): Promise<void> {
  const call = new RegExp(`${ben}.*The undo of ${idOf(card)} can't finish without you.*${pod}`, "s");
  await waitForPost(env, "#platform-approvals", call);
  await kubectl.run(`delete --wait=false pod/${pod}`);
}

/** The state of each case's workload before its command. */
const earlierStates = new Map<Case, string>();

describe("each verb that edits, and its undo", { concurrency: 4 }, () => {
  for (const one of cases)
    test(`${one.command}, on a ${one.kind}`, async () => {
      await install(one);
      if (one.first !== undefined) await run(typed(one, one.first));
      const before = await stateOf(one);

      const card = await start(typed(one, one.command));
      if (one.verb === "expand") await growWhenAsked(cluster, { namespace, name: one.name, size: one.gives });
      assert.match(await cardSaying(env, card, /Done and verified|(failed|not confirmed) \(r-/), /Done and verified/);
      assert.equal(await stateOf(one), one.gives);
      if (one.hasNoUndo) return assert.equal(undoCommand(card), undefined);

      await undo(card);
      assert.equal(await stateOf(one), before);
      earlierStates.set(one, before);
    });
});

// One at a time: pods of two workloads that begin to crash together are a shared outage, and nothing is undone.
describe("each verb that takes --undo-if-worse", () => {
  for (const one of cases.filter(({ verb }) => undoIfWorseParam in (verbs.get(verb)?.params ?? {})))
    test(`${one.command} --undo-if-worse, on a ${one.kind}`, async () => {
      const before = earlierStates.get(one) ?? assert.fail("the command or its undo has failed");
      const command = `${typed(one, one.command)} --undo-if-worse`;
      if (one.kind === "Rollout")
        return assert.match(await sendCommand(env, ana, command), /An Argo Rollout runs these/);

      const card = await run(command);
      assert.equal(await stateOf(one), one.gives);
      const pod = await crashLastPod(one);
      if (one.kind === "StatefulSet" && one.verb !== "scale") await deleteWhenCalled(card, pod);
      assert.match(await cardSaying(env, card, /Undone and verified|NOT undone|No undo/), /Undone and verified/);
      assert.equal(await stateOf(one), before);
    });
});

test("the bot has logged no error", () => {
  assert.deepEqual(
    env.faults.filter((fault) => fault.startsWith("error")),
    [],
  );
});
