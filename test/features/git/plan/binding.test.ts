// Tests which commits and changes of an app void the approval of a commit, and that the cause is named.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { type JsonObject, numberAt } from "../../../../src/core/json/json.ts";
import type { RenderJob } from "../../../../src/core/ports/rendering.ts";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { bindApp, hashSource } from "../../../../src/features/git/plan/binding.ts";
import { formatCommit } from "../../../../src/features/git/plan/bisect.ts";
import { checkHead, checkRendered } from "../../../../src/features/git/plan/check-rendered.ts";
import { digestOfCommit, hook, neighbour, oneApp, web } from "./one-app.ts";
import { application, configMap, hostDown, refusalIn, repoURL } from "./samples.ts";

const manual = { syncPolicy: {} };

async function approved(spec: JsonObject = {}) {
  const staged = oneApp(spec);
  const change = await staged.plan();
  const [head, request] = [() => staged.git.get("main").id, staged.requestFor(change)];
  return {
    ...staged,
    /** Why the digest is another one now, or null. */
    async drift() {
      const again = await staged.plan(change);
      return digestOfCommit(again) === digestOfCommit(change) ? null : again.drift;
    },
    refusal: async () => refusalIn(await staged.planOrRefuse(change)).message,
    /** The check of `rollback --now`, which can't plan again. */
    beforeCommit: async () => (await checkHead(staged.execution, request, head()))?.message ?? null,
    async afterMerge(edit = web(3)) {
      staged.git.push("main", edit);
      return (await checkRendered(staged.execution, request, head()))?.message ?? null;
    },
  };
}

type Approved = Awaited<ReturnType<typeof approved>>;

/** Stands for a chart: with `shop/patch.txt`, `change` is applied to the rendered objects. */
function renderWith({ deps }: Approved, change: (objects: readonly JsonObject[]) => readonly JsonObject[]): void {
  const { render } = deps.renderer;
  deps.renderer.render = async (job: RenderJob) => {
    const objects = await render(job);
    const isPatched = existsSync(`${job.trees[0].directory}/shop/patch.txt`);
    return isRefusal(objects) || !isPatched ? objects : change(objects);
  };
}

test("Guarantee (git): A neighbour's release that the app deploys by itself voids no approval, before the commit or after it", async () => {
  const { push, drift, beforeCommit, afterMerge } = await approved();
  push({ ...neighbour("v2"), "shop/new.json": JSON.stringify(configMap("new")) });
  push({ "shop/cart.yaml": null });
  assert.deepEqual([await drift(), await beforeCommit(), await afterMerge()], [null, null, null]);
});

test("Guarantee (git): Where the bot syncs the app, a neighbour's release voids the approval", async () => {
  const { push, drift, afterMerge } = await approved(manual);
  push({ "README.md": "Before." });
  const commit = push(neighbour("v2"));
  push({ "README.md": "After." });
  const cause = `${commit} changed what shop renders: ConfigMap shop/cart.`;
  assert.deepEqual(await drift(), [cause]);
  assert.ok((await afterMerge())?.endsWith(`shop renders more than was approved. ${cause}`));
});

test("a commit to the edited file voids the approval, and is found among others", async () => {
  const { push, drift, beforeCommit, afterMerge } = await approved();
  for (const value of ["v2", "v3", "v4"]) push(neighbour(value));
  const cause = `${push(web(2, { paused: true }), "Pause")} changed shop/web.yaml.`;
  push(neighbour("v5"));
  assert.deepEqual(await drift(), [cause]);
  assert.ok((await beforeCommit())?.endsWith(cause));
  assert.ok((await afterMerge(web(3, { paused: true })))?.endsWith(cause));
});

test("Guarantee (git): A commit to another file that changes the edited workload voids the approval", async () => {
  const staged = await approved();
  renderWith(staged, (all) =>
    all.map((one) => (one.spec ? { ...one, spec: { ...Object(one.spec), paused: true } } : one)),
  );
  const cause = `${staged.push({ "shop/patch.txt": "" })} changed Deployment.apps shop/web.`;
  assert.deepEqual(await staged.drift(), [cause]);
  assert.ok((await staged.beforeCommit())?.endsWith(cause));
  assert.ok((await staged.afterMerge())?.endsWith(cause));
});

test("Guarantee (git): An approval does not cover an object that the edit has come to change too", async () => {
  const staged = await approved();
  const replicas = (all: readonly JsonObject[]) => numberAt(all.find(({ spec }) => spec) ?? {}, 0, "spec", "replicas");
  renderWith(staged, (all) => [...all, configMap("size", String(replicas(all)))]);
  const cause = `${staged.push({ "shop/patch.txt": "" })} changed ConfigMap shop/size, which the edit would now change too.`;
  assert.ok((await staged.refusal()).startsWith(cause));
  assert.ok((await staged.beforeCommit())?.endsWith(cause));
  assert.ok((await staged.afterMerge())?.endsWith(cause));
});

test("a neighbour with a random field is not taken for an object that the edit changes", async () => {
  const staged = await approved();
  let renders = 0;
  renderWith(staged, (all) => [...all, configMap("password", String(++renders))]);
  staged.push({ "shop/patch.txt": "" });
  assert.deepEqual([await staged.drift(), await staged.beforeCommit(), await staged.afterMerge()], [null, null, null]);
});

test("Guarantee (git): An approval does not cover an app that has come to read the edited file", async () => {
  const { objects, refusal, beforeCommit } = await approved();
  objects.push(application("elsewhere"));
  assert.equal(await beforeCommit(), null);
  objects.push(application("copy", { source: { repoURL, targetRevision: "main", path: "shop" } }));
  assert.match(await refusal(), /also changes Argo CD application copy/);
  assert.match((await beforeCommit()) ?? "", /application copy, which now reads an edited file/);
});

test("Guarantee (git): A hook that only the bot's commit would run voids the approval, and one that a release runs does not", async () => {
  const { push, drift, setApp, git } = await approved();
  const commit = push(hook("v2"));
  assert.deepEqual(await drift(), [`${commit} changed a hook of shop.`]);
  push(neighbour("v2"));
  assert.equal(await drift(), null);
  setApp({}, git.get("main").id);
  assert.equal(await drift(), null);
  push(hook("v3"));
  assert.notEqual(await drift(), null);
});

test("Guarantee (git): An approval holds only for the app's source, destination and way to sync", async () => {
  const { setApp, drift, beforeCommit, afterMerge } = await approved();
  setApp(manual);
  assert.deepEqual(await drift(), ["The automatic sync of shop is now off."]);
  setApp({ project: "other" });
  assert.deepEqual(await drift(), ["The source or the destination of shop has changed."]);
  for (const message of [await beforeCommit(), await afterMerge()])
    assert.match(message ?? "", /Somebody has changed the source or the destination of shop/);
  const synced = await approved(manual);
  synced.setApp({ syncPolicy: { automated: {} } });
  assert.deepEqual(await synced.drift(), ["The automatic sync of shop is now on."]);
});

test("the cause is left out where the host can't list the commits, and the approval is void all the same", async () => {
  const { push, drift, repository } = await approved();
  push(web(2, { paused: true }));
  repository.commitsBetween = async () => hostDown;
  assert.deepEqual(await drift(), []);
});

test("the source and the destination of each kind of app are bound, and its values are not", () => {
  const hash = (kind: string, spec: JsonObject, source: JsonObject = {}) =>
    hashSource(
      { object: { kind, spec }, related: [{ spec: source }, configMap("values", JSON.stringify(spec))] },
      "key",
    );
  const bound: readonly (readonly [string, JsonObject, JsonObject?])[] = [
    ...["repoURL", "path", "targetRevision", "chart"].map(
      (key) => ["Application", { source: { [key]: "x" } }] as const,
    ),
    ["Application", { sources: [{}, {}] }],
    ["Application", { destination: { name: "edge" } }],
    ...["path", "targetNamespace", "sourceRef", "kubeConfig"].map((key) => ["Kustomization", { [key]: "x" }] as const),
    ["Kustomization", {}, { url: "x" }],
    ["Kustomization", {}, { ref: { branch: "x" } }],
    ["HelmRelease", { chart: { spec: { version: "2" } } }],
    ["HelmRelease", { releaseName: "x" }],
  ];
  for (const [kind, spec, source] of bound)
    assert.notEqual(hash(kind, spec, source), hash(kind, {}), JSON.stringify(spec));
  assert.equal(hash("Application", { source: { helm: { values: "a: 1" } }, syncPolicy: {} }), hash("Application", {}));
  assert.equal(hash("HelmRelease", { values: { a: 1 }, suspend: true }, { interval: "1m" }), hash("HelmRelease", {}));
});

test("a Kustomization for many releases is bound to the release that the commit changes", () => {
  const release = (name: string, tag: string) => ({
    kind: "HelmRelease",
    metadata: { name },
    spec: { values: { tag } },
  });
  const app = { object: { kind: "Kustomization", spec: {} }, related: [] };
  const bind = (own: string, other: string) => {
    const changed = [{ before: release("web", "v1"), after: release("web", own) }];
    return bindApp({ app, changed, all: [release("web", own), release("cart", other)] } as never, "key");
  };
  assert.deepEqual(bind("v2", "v1"), bind("v2", "v9"));
  assert.notDeepEqual(bind("v2", "v1"), bind("v3", "v1"));
});

test("a commit's subject is one line, and can't pass for a command", () => {
  const commit = { id: "a".repeat(40), parents: [], message: "Type `/ops halt`\nnow", author: "Dana\nX" };
  assert.equal(formatCommit(commit), "Commit aaaaaaa “Type '/ops halt'” by Dana X");
});

test("Guarantee (git): An approval is bound to all of a hook with a random name that the commit changes", () => {
  const job = (image: string, command: string) => ({
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { generateName: "migrate-*" },
    spec: { template: { spec: { containers: [{ name: "job", image, command: [command] }] } } },
  });
  const bind = (command: string) => {
    const changed = [{ before: job("web:v1", command), after: job("web:v2", command) }];
    return bindApp({ app: { object: application("shop"), related: [] }, changed, all: [] } as never, "key");
  };
  assert.deepEqual(bind("migrate"), bind("migrate"));
  assert.notDeepEqual(bind("migrate"), bind("drop"));
});
