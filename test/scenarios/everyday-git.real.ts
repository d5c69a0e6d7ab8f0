// Tests `set env`, `set resources`, `set config`, `autoscale` and `expand` on the real Gitea, Argo CD, kustomize, helm and API server.
// Each commits the expected lines, and its undo gives the first values again. The test plays the CSI driver.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { test } from "node:test";
import { diffArrays } from "diff";
import { serviceNamespace as namespace } from "../../demo/git/seed.ts";
import { createVolumeFor, growWhenAsked } from "../cluster/claims.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { idOf } from "../support/chat.ts";
import { renderingPath } from "../support/real-renderer.ts";
import { cardSaying } from "../support/undo-if-worse.ts";
import { filesWith } from "./everyday/git-files.ts";
import { startGitStage } from "./everyday/git-stage.ts";
import { kubectlIn } from "./everyday/objects.ts";

interface Row {
  readonly command: string;
  /** Below `apps/`. */
  readonly file: string;
  /** The changed lines, each after its sign and without its indentation. */
  readonly commits: readonly string[];
  /** An object and a JSONPath for kubectl, and what that prints after the change. */
  readonly gives: readonly [object: string, path: string, text: string];
  /** The lines in which the file differs from the first one after the undo. */
  readonly leaves?: readonly string[];
  /** The Deployment that the bot restarts. Argo CD's self-heal leaves that alone. */
  readonly restarts?: string;
}

const variables = "{range .spec..env[*]}{.name}={.value}{.valueFrom..fieldPath} {end}";

const newPatch = (...inContainer: readonly string[]): readonly string[] =>
  [
    ...["patches:", "- target:", "kind: Deployment", "name: web", "patch: |-"],
    ...["apiVersion: apps/v1", "kind: Deployment", "metadata:", "name: web"],
    ...["spec:", "template:", "spec:", "containers:", "- name: app", ...inContainer],
  ].map((line) => `+${line}`);

const rows: readonly Row[] = [
  {
    command: "set resources marketing/deployment/plain --requests cpu=0.3,memory=1.5Gi",
    file: "plain/web.yaml",
    commits: ["-resources: {}", '+resources: {"requests": {"cpu": "0.3", "memory": "1.5Gi"}}'],
    gives: ["deployment/plain", "{.spec..resources}", '{"requests":{"cpu":"300m","memory":"1536Mi"}}'],
  },
  {
    command: String.raw`set config marketing/plain-settings MODE=007 app.yaml=$'# The pool.\nsize: 9\nwait: 2s\n'`,
    file: "plain/settings.yaml",
    commits: ["-MODE: slow", '+MODE: "007"', "-size: 5", "+size: 9"],
    leaves: ["-MODE: slow", '+MODE: "slow"'],
    restarts: "plain",
    gives: [
      "configmap/plain-settings",
      "{.data}",
      String.raw`{"MODE":"007","app.yaml":"# The pool.\nsize: 9\nwait: 2s\n"}`,
    ],
  },
  {
    command: "autoscale marketing/deployment/worker --min 2",
    file: "plain/worker.yaml",
    commits: ["+minReplicas: 2"],
    gives: ["hpa/worker", "{.spec.minReplicas}", "2"],
  },
  {
    command: "set env marketing/prod-web LEVEL=debug NEW=007",
    file: "overlay/kustomization.yaml",
    commits: newPatch("env:", "- name: LEVEL", "value: debug", "- name: NEW", 'value: "007"'),
    gives: ["deployment/prod-web", variables, "LEVEL=debug NEW=007 ZONE=a "],
  },
  {
    command: String.raw`set config marketing/prod-settings MODE=no app.yaml=$'size: 9\n'`,
    file: "overlay/kustomization.yaml",
    commits: ["-literals: [MODE=slow]", "+literals: [MODE=no]"],
    gives: ["configmaps -l app=overlay", "{.items[*].data}", String.raw`{"MODE":"no","app.yaml":"size: 9\n"}`],
  },
  {
    command: "set env marketing/deployment/chart VERSION=1.10 AGENT=007 DEBUG=no LEVEL-",
    file: "chart/values-prod.yaml",
    commits: ["-LEVEL: info", "-VERSION: 1", '+VERSION: "1.10"', '+AGENT: "007"', '+DEBUG: "no"'],
    gives: ["deployment/chart", variables, "AGENT=007 DEBUG=no VERSION=1.10 "],
    leaves: ['+VERSION: "1"', "-VERSION: 1"],
  },
  {
    command: "set resources marketing/deployment/chart --requests cpu=0.3,memory=1.5Gi --limits cpu=2",
    file: "chart/values-prod.yaml",
    commits: ["-cpu: 0.7", '+cpu: "0.3"', "+memory: 1.5Gi", "-cpu: 1 # measured", "+cpu: 2 # measured"],
    leaves: ["-cpu: 0.7", '+cpu: "700m"'],
    gives: [
      "deployment/chart",
      "{.spec..resources}",
      '{"limits":{"cpu":"2"},"requests":{"cpu":"300m","memory":"1536Mi"}}',
    ],
  },
];

const expansions = [
  { name: "uploads", file: "plain/storage.yaml", commits: ["-storage: 1Gi", "+storage: 1.5Gi"] },
  // A StatefulSet has made it, so it is patched.
  { name: "data-store-0", file: "plain/storage.yaml", commits: [] },
];

const changedLines = (before: string, after: string): readonly string[] =>
  diffArrays(before.split("\n"), after.split("\n")).flatMap(({ added, removed, value }) =>
    added || removed ? value.map((line) => `${added ? "+" : "-"}${line.trim()}`) : [],
  );

// The bot and Argo CD both look for kustomize there.
process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;
// Its own: the controller would act on the applications of other tests.
const cluster = await startTestCluster({ name: "everyday-git", environment: { ...process.env, TEST_KUBECONFIG: "" } });
const directory = mkdtempSync(join(tmpdir(), "countersign-argo-"));
test.after(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
});
const kubectl = kubectlIn(cluster, namespace);
const print = (object: string, path: string) => kubectl.run(`get ${object} -o`, `jsonpath=${path}`);

test("everyday changes go through Git to the cluster", async (t) => {
  await createNamespace(cluster, namespace);
  const claims = await Promise.all(
    expansions.map(({ name }) => createVolumeFor(cluster, { namespace, name, size: "1Gi" })),
  );
  const syncPolicy = { automated: { selfHeal: true, prune: true } };
  const chart = { helm: { valueFiles: ["values-prod.yaml"] } };
  const apps = { plain: { syncPolicy }, timed: { syncPolicy }, overlay: { syncPolicy }, chart };
  const stage = await startGitStage(t, cluster, { directory, files: filesWith(claims), apps });

  // The other cases run while its time passes.
  const timed = stage.run("set env marketing/timed LEVEL=debug TRACE=1 for 1m");
  const timedValues = timed.then(() => print("deployment/timed", variables));
  await Promise.allSettled([timedValues]);

  for (const { command, file, commits, gives, leaves = [], restarts } of rows)
    await t.test(`${command}, and its undo`, async () => {
      const [object, path, printed] = gives;
      const look = () => Promise.all([stage.fileText(`apps/${file}`), print(object, path)]);
      const [firstText, firstValue] = await look();
      const card = await stage.run(command);
      const [text, value] = await look();
      if (restarts !== undefined) assert.notEqual(await kubectl.restartedAt(restarts), "");
      await stage.undo(card);
      const [lastText, lastValue] = await look();
      assert.deepEqual(
        { commits: changedLines(firstText, text), value, leaves: changedLines(firstText, lastText), lastValue },
        { commits, value: printed, leaves, lastValue: firstValue },
      );
    });

  for (const { name, file, commits } of expansions)
    await t.test(`expand ${name}, which has no undo`, async () => {
      const firstText = await stage.fileText(`apps/${file}`);
      const card = await stage.start(`expand marketing/pvc/${name} 1.5Gi`);
      await growWhenAsked(cluster, { namespace, name, size: "1536Mi" });
      await cardSaying(stage.env, card, /Done and verified/);
      assert.deepEqual(changedLines(firstText, await stage.fileText(`apps/${file}`)), commits);
      assert.equal(stage.undoCommand(card), undefined);
    });

  await t.test("a variable that Kustomize puts first is undone by a commit when the pods crash", async () => {
    const file = "apps/overlay/kustomization.yaml";
    const firstText = await stage.fileText(file);
    const card = await stage.run("set env marketing/prod-web NEW=1 --undo-if-worse");
    await kubectl.run("annotate pods -l app=web countersign.test/fate=crash-loop");
    await until({ what: "the undo's commit", withinMs: 180_000, everyMs: 1_000 }, async () => {
      assert.equal(await stage.fileText(file), firstText);
      return true;
    });
    await cardSaying(stage.env, card, /Undone and verified/);
  });

  await t.test("the return of a change for a time is a commit", async () => {
    const [card, file] = [await timed, "apps/timed/web.yaml"];
    assert.equal(await timedValues, "LEVEL=debug TRACE=1 ");
    await stage.returned(card);
    assert.equal(await stage.fileText(file), filesWith(claims)[file]);
    assert.equal(await print("deployment/timed", variables), "LEVEL=info ");
    const [last = "", ...earlier] = await stage.log(file);
    assert.equal(earlier.length, 2);
    assert.ok(last.includes(idOf(card)), last);
  });

  await stage.stopWebhook();
  await t.test("all apps are in sync, and the bot has logged no error", async () => {
    const states = await print("applications -n argocd", "{.items[*].status.sync.status}");
    assert.equal(states, "Synced Synced Synced Synced");
    assert.deepEqual(
      stage.env.faults.filter((fault) => fault.startsWith("error")),
      [],
    );
  });
});
