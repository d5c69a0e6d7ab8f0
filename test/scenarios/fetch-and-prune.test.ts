// Tests that a fetch meets the rules of a source's apps, and a sync those of what it may prune, whatever the verb.
import assert from "node:assert/strict";
import { test } from "node:test";
import { namespace } from "../../demo/cluster/seed/workload.ts";
import { definitions } from "../../demo/gitops/seed.ts";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import { argoApp, object } from "../dispatch/affected/objects.ts";
import { requestIn, saysOf, sendCommand } from "../support/chat.ts";
import { withFreeCommands } from "../support/pod-commands.ts";
import { sendManifest } from "../support/send-manifest.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana } from "../support/test-env.ts";
import { makeBotAdmin } from "./ways/stage.ts";

const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  // Without `kinds` it would hold for the Namespace itself, which these apps deploy.
  {
    name: "ledger",
    when: { actions: "change", namespaces: "ledger", kinds: "configmap" },
    deny: "Only finance changes the ledger.",
  },
  {
    name: "payroll",
    when: { verbs: "sync", args: { target: "production:argocd/*/payroll" } },
    deny: "Payroll is synced by hand.",
  },
];
const env = await sharedTestEnv({ config: withFreeCommands(rules) });
const { slack } = env;
const { objects } = env.cluster;
makeBotAdmin(env);

const source = (name) =>
  object("source.toolkit.fluxcd.io/v1", "GitRepository", `argocd/${name}`, { spec: { url: "https://git.example/a" } });

function putApp(name, from, ids, spec = {}) {
  const sourceRef = { kind: "GitRepository", name: from };
  objects.put(
    object("kustomize.toolkit.fluxcd.io/v1", "Kustomization", `argocd/${name}`, { spec: { sourceRef, ...spec } }),
  );
  const entries = ids.map((id) => ({ id }));
  objects.editStatus({ kind: "Kustomization", namespace: "argocd", name }, { inventory: { entries } });
}

function putArgoApp(name, automated) {
  const app = argoApp(name, "blog", [namespace("ledger")]);
  const status = { ...app.status, sync: { status: "Synced", revision: "a".repeat(40) } };
  objects.put({ ...app, spec: { ...app.spec, syncPolicy: { automated } }, status });
}

for (const one of [...definitions, ...["argocd", "blog", "ledger"].map((name) => namespace(name, {}))])
  objects.put(one);
for (const name of ["finance", "staff", "pages", "platform"]) objects.put(source(name));
putApp("books", "finance", ["ledger_books__ConfigMap"]);
putApp("payroll", "staff", ["blog_payroll__ConfigMap"]);
putApp("site", "pages", ["blog_site__ConfigMap"]);
putApp("pruning", "platform", ["_ledger__Namespace"], { prune: true });
putApp("keeping", "platform", ["_ledger__Namespace"], { prune: false });
putApp("resting", "platform", ["_ledger__Namespace"], { prune: true, suspend: true });
putApp("root", "none", ["argocd_pruning_kustomize.toolkit.fluxcd.io_Kustomization"]);
putArgoApp("argo-resting", { prune: true, enabled: false });
putArgoApp("argo-pruning", { prune: true });
putArgoApp("argo-keeping", {});
await env.startBot();

const dryRun = (command) => sendCommand(env, ana, `${command} -n argocd --dry-run`);
const runs = /It would run at once/;
const ofLedger = /Only finance changes the ledger/;
const request = "reconcile.fluxcd.io/requestedAt";

const dryRunApply = (manifest) =>
  sendManifest(env, ana, { command: "apply -n argocd --force-conflicts --dry-run", manifest });

/** A pasted change comes back as a button. */
async function dryRunPasted(line) {
  await sendCommand(env, ana, `${line} -n argocd`);
  const [button] = pressablesOf(slack.ephemerals(ana).at(-1).blocks);
  return sendCommand(env, ana, `${button.value} --dry-run`);
}

async function assertEachFetch(name, expected) {
  const metadata = { annotations: { [request]: "now" } };
  const manifest = source(name);
  const answers = {
    annotate: await dryRun(`annotate gitrepository/${name} ${request}=now`),
    patch: await dryRun(`patch gitrepository/${name} --type merge -p '${JSON.stringify({ metadata })}'`),
    apply: await dryRunApply({ ...manifest, metadata: { ...manifest.metadata, ...metadata } }),
    flux: await dryRunPasted(`flux reconcile source git ${name}`),
  };
  for (const [verb, answer] of Object.entries(answers)) assert.match(answer, expected, `${verb} of ${name}`);
}

test("Guarantee (delivery): A fetch by any verb meets the rules and freezes of the source's apps", async () => {
  await assertEachFetch("finance", ofLedger);
  await assertEachFetch("staff", /Payroll is synced by hand/);
  await assertEachFetch("pages", runs);

  const id = requestIn(
    await sendCommand(env, ana, "freeze production/blog --verbs sync --name sale because of the sale"),
  );
  await env.slack.waitForMessage(saysOf(id, "is done and verified"), 60_000);
  await assertEachFetch("pages", /Freeze sale stops it now/);
  const end = requestIn(await sendCommand(env, ana, "unfreeze sale because it is over"));
  await env.slack.waitForMessage(saysOf(end, "is done and verified"), 60_000);
});

test("another annotation of a source fetches nothing", async () => {
  assert.match(await dryRun("annotate gitrepository/finance team=finance"), runs);
});

test("Guarantee (delivery): A sync meets the rules of the contents of a Namespace that it may prune", async () => {
  for (const command of [
    "sync kustomization/pruning",
    "sync kustomization/root",
    "unsuspend kustomization/resting",
    "unsuspend application/argo-resting",
    `annotate kustomization/pruning ${request}=now`,
    `annotate kustomization/root ${request}=now`,
    "annotate application/argo-pruning argocd.argoproj.io/refresh=normal",
  ])
    assert.match(await dryRun(command), ofLedger, command);

  const app = argoApp("argo-keeping", "blog", []);
  assert.match(await dryRunApply({ ...app, operation: { sync: { prune: true } } }), ofLedger);
  assert.match(await dryRunApply({ ...app, operation: { sync: { prune: false } } }), runs);
});

test("a sync leaves out the fetch that would make another app prune", async () => {
  const answer = await dryRun("sync kustomization/keeping");
  assert.match(answer, /The source is not fetched.*Only finance changes the ledger/s);
  assert.match(answer, runs);
});

test("what prunes nothing does not meet these rules", async () => {
  for (const command of [
    "suspend kustomization/pruning",
    "annotate kustomization/pruning team=platform",
    "sync application/argo-pruning",
  ])
    assert.match(await dryRun(command), runs, command);

  const labels = { "kustomize.toolkit.fluxcd.io/prune": "disabled" };
  objects.edit({ kind: "Namespace", name: "ledger" }, { metadata: { labels } });
  assert.match(await dryRun("sync kustomization/pruning --no-fetch"), runs);
});
