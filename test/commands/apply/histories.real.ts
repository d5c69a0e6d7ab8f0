// Plays random histories of kubectl and the bot on a real API server. After each apply, the object equals its file but
// for the fields that the card names. PROPERTY_SEED chooses the histories, and PROPERTY_RUNS=full plays more.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import * as fc from "fast-check";
import { at, type Json, type JsonObject, listAt, mapAt } from "../../../src/core/json/json.ts";
import type { Plan } from "../../../src/core/records/plan.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { fieldDifferences } from "../../../src/kubernetes/diff.ts";
import { startTestCluster } from "../../cluster/start.ts";
import { createNamespace, output } from "../../cluster/test-cluster.ts";
import { until } from "../../cluster/until.ts";
import { kubectlIn } from "../../scenarios/everyday/objects.ts";
import { runs } from "../../support/property-runs.ts";
import { openBot, remarksOf } from "./bot.ts";
import { type DeploymentParts, deployment, openClient } from "./fields-stage.ts";
import { histories, type Step } from "./history-steps.ts";

const namespace = `apply-histories-${process.pid}`;
const cluster = await startTestCluster();
await createNamespace(cluster, namespace);
const kubectl = kubectlIn(cluster, namespace);
const bot = await openBot(cluster.kubeconfig("admin"));
const client = openClient(bot);
after(async () => {
  await bot.close();
  await kubectl.run(`delete --wait=false namespace ${namespace}`);
  await cluster.stop();
});

const kubectlWith = (file: JsonObject, ...words: readonly string[]) =>
  cluster.kubectlWithInput("admin", JSON.stringify(file), ...words, "-f", "-");

/** Waits for the controller, which numbers the revisions that a rollback needs. */
const settled = (name: string): Promise<JsonObject> =>
  until({ what: `the controller to see ${name}`, withinMs: 30_000 }, async () => {
    const live = await client.read(deployment(namespace, name));
    return at(live, "status", "observedGeneration") === at(live, "metadata", "generation") ? live : undefined;
  });

/** What the server makes of the file alone. */
async function specOf(file: JsonObject): Promise<JsonObject> {
  const fresh = { ...file, metadata: { name: "fresh", namespace } };
  return mapAt(JSON.parse(await output(kubectlWith(fresh, "create", "--dry-run=server", "-o", "json"))), "spec");
}

/** A list that only one side has is compared item by item. */
function withLists(spec: Json): JsonObject {
  const pod = mapAt(spec, "template", "spec");
  const containers = listAt(pod, "containers").map((container) => ({ env: [], ...mapAt(container) }));
  return { ...mapAt(spec), template: { ...mapAt(spec, "template"), spec: { ...pod, containers } } };
}

/** Returns null if nothing had to change. */
async function applyAndCheck(name: string, parts: DeploymentParts, flags: string): Promise<Plan | null> {
  const file = deployment(namespace, name, parts);
  const diff = await bot.diff(file);
  let outcome = await bot.run(`apply ${flags}`, file);
  if (flags === "" && isRefusal(outcome) && /--conflicts take/.test(outcome.hint)) {
    // Only an edit by hand may be in the way.
    assert.match(outcome.message, /managed by kubectl(-set|, which set \d)|valueFrom/);
    assert.doesNotMatch(outcome.message, /earlier request|kubectl-c/);
    outcome = await bot.run("apply --conflicts take", file);
  } else if (flags === "") assert.equal(/^No difference/.test(diff), isRefusal(outcome), diff);
  const remarks = remarksOf(outcome);
  assert.ok(!isRefusal(outcome) || outcome.code === "already-so", remarks);

  const kept = remarks.split("\n").filter((line) => line.includes(" keeps "));
  const [wanted, live] = [await specOf(file), await settled(name)];
  const differing = fieldDifferences(withLists(wanted), withLists(mapAt(live, "spec"))).map(({ path }) => path);
  const isNamed = (path: string) => kept.some((line) => line.includes(path.replace("template.spec.", "")));
  assert.deepEqual(
    differing.filter((path) => !isNamed(path)),
    [],
    remarks,
  );
  // Only edits by hand may stay, and the replicas.
  for (const line of kept) assert.match(line, /set by kubectl-set|“replicas: /);
  if (kept.length > 0) assert.notDeepEqual(differing, [], remarks);
  return isRefusal(outcome) ? null : outcome;
}

async function undoAndCheck(name: string, applied: Plan, before: JsonObject): Promise<void> {
  const outcome = await bot.undo(applied);
  assert.ok(!isRefusal(outcome), remarksOf(outcome));
  assert.deepEqual((await settled(name)).spec, before.spec);
}

async function change(name: string, step: Step): Promise<void> {
  if (step.kind === "kubectl apply") await kubectlWith(deployment(namespace, name, step.file), "apply", ...step.flags);
  if (step.kind !== "command") return;

  const words = step.words.replace("NAME", `deployment/${name}`);
  if (step.by === "kubectl") await cluster.kubectl("admin", "-n", namespace, ...words.split(" "));
  else {
    const outcome = await bot.run(`${words} -n ${namespace}`);
    if (isRefusal(outcome)) assert.match(outcome.code, /^(already-|no-such-revision|no-history)/, outcome.message);
  }
}

test("Guarantee (kubernetes): After an apply, an object equals its file but for the fields that the card names", async () => {
  let count = 0;
  const property = fc.property(histories, async ({ first, createdBy, steps }) => {
    count += 1;
    const name = `app-${count}`;
    await output(kubectlWith(deployment(namespace, name, first), ...createdBy));

    for (const step of steps) {
      const before = await settled(name);
      const applied =
        step.kind === "apply" ? await applyAndCheck(name, step.file, step.flags) : await change(name, step);
      if (applied && step.isUndone) await undoAndCheck(name, applied, before);
    }
    await kubectl.run(`delete --wait=false deployment/${name}`);
  });
  await fc.assert(property, { numRuns: runs(40), endOnFailure: true });
});
