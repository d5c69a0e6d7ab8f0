// Tests that the wait for a sync ends once a later commit has replaced the request's values.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { type TestContext, test } from "node:test";
import { fingerprintOf } from "../../../../src/features/git/plan/fingerprint.ts";
import { awaitSync } from "../../../../src/features/git/run/await-sync.ts";
import { newText, oldText, openStage, path, unreachable } from "./stage.ts";

const stage = await openStage();
const workload = (text: string) => ({ apiVersion: "apps/v1", kind: "Deployment", metadata: {}, spec: { text } });

/** The workload's one field is the text of the edited file. */
async function landed(t: TestContext, isSyncedByBot: boolean) {
  const staged = await stage(t, { delivery: "commit", isSyncedByBot });
  const { acting, run, clock, deps, request, argo } = staged;
  const commit = await staged.land();
  const [typed = assert.fail()] = run.change.objects;
  const change = { ...run.change, objects: [{ ...typed, before: workload(oldText), after: workload(newText) }] };
  const { render } = deps.renderer;
  deps.renderer.render = async (job) => {
    const text = readFileSync(`${job.trees[0].directory}/${path}`, "utf8");
    return [{ ...workload(text), metadata: { name: typed.object.name } }, ...Object(await render(job))];
  };
  const rendered = await staged.host.withTree(commit, (directory) =>
    deps.renderer.render({ trees: [{ directory }] } as never),
  );
  const apps = change.apps.map((app) => ({ ...app, fingerprint: fingerprintOf(Object(rendered), "k") }));
  const plan = { ...request.plan, changes: [{ ...change, apps }] };
  await staged.update({ plan });
  if (!isSyncedByBot) argo.app = { ...argo.app, spec: { ...Object(argo.app.spec), syncPolicy: { automated: {} } } };
  return {
    ...staged,
    commit,
    plan,
    push: (text: string, message: string) => staged.git.push("main", { [path]: text }, { message, author: "Dana" }).id,
    follow: async (looks = 3) => (await awaitSync(acting, run, clock.afterLooks(looks)))?.message ?? "synced",
  };
}

test("the commit that took the change back is named, also among later ones", async (t) => {
  const { git, push, follow, commit, progress } = await landed(t, false);
  git.push("main", { "README.md": "Before." });
  const revert = push(oldText, "Revert");
  const head = git.push("main", { "README.md": "After." }).id;
  const named = `Commit ${revert.slice(0, 7)} “Revert” by Dana`;
  assert.equal(await follow(), `${named} took back the change of commit ${commit.slice(0, 7)} in main.`);
  assert.equal((await progress()).replacedAt, head);
});

test("Guarantee (git): The bot does not sync a commit whose value a later one has overwritten", async (t) => {
  const { push, follow, argo } = await landed(t, true);
  push("tag: v3\n", "Release v3");
  assert.match(await follow(), /“Release v3” by Dana overwrote the change/);
  assert.deepEqual(argo.patches, []);
});

test("it is named too if the app has synced it, and a forced push ends the wait without a name", async (t) => {
  const { push, follow, argo, git, base } = await landed(t, false);
  const status = { history: [{ revision: push("tag: v3\n", "Release v3") }] };
  Object.assign(argo, { app: { ...argo.app, status }, readToWrite: async () => workload("tag: v3\n") });
  assert.match(await follow(), /“Release v3” by Dana overwrote the change/);
  git.setBranch("main", base);
  assert.match(await follow(), /^A push that led to \w{7} took back the change/);
});

test("the wait goes on after a commit that keeps the values, and while the host does not answer", async (t) => {
  const { push, follow, host, git } = await landed(t, false);
  push(oldText, "Revert");
  push(newText, "Reapply");
  git.push("main", { "other.yaml": "{}" });
  assert.match(await follow(), /^Waiting for/);
  push(oldText, "Revert again");
  const { head } = host;
  host.head = async (name) => (name === "main" ? unreachable : head(name));
  assert.match(await follow(), /^Waiting for/);
});

test("Guarantee (git): rollback --now does not resume an app whose branch has the bad release again", async (t) => {
  const { push, follow, argo, update, plan } = await landed(t, true);
  await update({ plan: { ...plan, end: { changes: [] } as never } });
  argo.app = { ...argo.app, status: { sync: { revision: push("tag: v3\n", "A fix") } } };
  assert.match(await follow(), /^Waiting for the suspension .* to end/);
  push(oldText, "Revert");
  assert.match(await follow(), /in main\. shop stays suspended\.$/);
});
