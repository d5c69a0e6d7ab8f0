// Tests which apps of a hub a commit can reach, and what becomes of a change while the hub is down.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hasDetail, isRefusal } from "../../../../src/core/refusal.ts";
import { readAppsOnBranch } from "../../../../src/features/git/plan/apps.ts";
import { findApp } from "../../../../src/features/git/plan/find-app.ts";
import { findHubApps, previewChanges } from "../../../../src/features/git/plan/preview.ts";
import { routeViaGit } from "../../../../src/features/git/plan/route.ts";
import {
  application,
  clusterDown,
  clustersWith,
  configMap,
  deployment,
  head,
  refOf,
  refusalIn,
  repositoryWith,
} from "./samples.ts";

const to = (name: string, destination: string) => application(name, { destination: { name: destination } });
const apps = [to("shop", "prod"), to("other", "staging"), to("stray", "unknown"), to("own", "in-cluster")];

function clusters(options = {}) {
  const named = (name: string, objects, more = {}) => ({
    ...clustersWith(objects, more).get("prod"),
    info: { name, environment: name, ...(name !== "hub" && { argoCd: [{ hub: "hub", name }] }) },
  });
  const all = [named("prod", [deployment(2)]), named("staging", []), named("hub", apps, options)];
  const view = {
    all: () => all.map(({ info }) => info),
    get: (name: string) => all.find(({ info }) => info.name === name) ?? null,
    as: () => view,
  };
  return view;
}

const readApps = (served: readonly string[]) =>
  readAppsOnBranch(clusters(), {
    repository: repositoryWith({ clusters: served }),
    branch: "main",
    commit: head,
    isDefault: true,
  });

test("a hub's apps are rendered for their clusters, and those outside the repository's clusters can't be changed", async () => {
  const found = await readApps(["prod"]);
  assert.deepEqual(
    found.map(({ ref, cluster, isElsewhere }) => `${ref.name} ${isElsewhere ? "elsewhere" : cluster.name}`),
    ["shop prod", "other elsewhere", "stray elsewhere", "own elsewhere"],
  );
  const [shop, , , own] = await readApps([]);
  assert.deepEqual(findHubApps([own]), {});
  assert.deepEqual(
    findHubApps([own, shop]).hubApps?.map(({ object }) => object.name),
    ["own", "shop"],
  );
});

test("Guarantee (git): No commit changes an app whose mapped cluster has none of its objects", async () => {
  const [, other] = await readApps([]);
  const changed = [{ before: null, after: configMap("settings") }];
  const previewed = await previewChanges(clusters(), { app: other, all: [], changed }, changed, assert.fail);
  assert.match(refusalIn(previewed).message, /found none of its objects in staging/);
});

test("while the hub is down a typed change or a rollback step is direct, and what was approved as a commit is refused", async () => {
  const deps = { systems: { repositories: () => [repositoryWith()] } };
  const outcome = async (commandContext: object, draft = {}) => {
    const edits = { object: refOf(deployment(2)), fields: [] };
    const input = { edits, direct: { draft }, commandContext, clusters: clusters({ unreadable: "Application" }) };
    const found = await findApp(deps, input);
    return isRefusal(found) ? (hasDetail(found, "of-commit") ? "no commit" : "refused") : (found ?? "direct");
  };
  assert.equal(await outcome({}), "direct");
  assert.equal(await outcome({ isStep: true }, { restores: {} }), "direct");
  assert.equal(await outcome({ owner: "git" }), "no commit");
  for (const context of [{ approved: [] }, { isStep: true }, { isAhead: true }])
    assert.equal(await outcome(context), "refused");
});

test("a cluster of a hub that is down stops no commit to another, unless it may hold apps itself", async () => {
  async function readWithStagingDown(lastKinds: unknown) {
    const view = clusters();
    Object.assign(view.get("staging"), {
      kinds: async (age?: string) => (age === "last" ? lastKinds : clusterDown),
      list: async () => clusterDown,
    });
    return readAppsOnBranch(view, { repository: repositoryWith(), branch: "main", commit: head, isDefault: true });
  }
  const [shop, other] = await readWithStagingDown([refOf(deployment(2)).kind]);
  assert.deepEqual([shop.cluster.name, shop.isElsewhere, other.isElsewhere], ["prod", undefined, true]);
  for (const lastKinds of [[refOf(apps[0]).kind], clusterDown])
    assert.match(refusalIn(await readWithStagingDown(lastKinds)).message, /can't tell which other apps read/);
});

test("a direct change of a workload whose app is not found names the mapping", async () => {
  const deps = { systems: { repositories: () => [repositoryWith()] } };
  const direct = { draft: { risks: [{ kind: "gitops-owns" }] } };
  const edits = { object: refOf(deployment(2)), fields: [] };
  const routed = await routeViaGit(deps, {
    edits,
    direct,
    commandContext: {},
    clusters: clustersWith([deployment(2)]),
  });
  assert.match(routed.draft.highlights.join(), /^No commit: no Argo CD app.*“argoCd”.*countersign doctor/);
});

test("the record of a suspension counts only while the app shows it", async () => {
  const isSuspended = async (syncPolicy: object) => {
    const app = application("shop", { syncPolicy });
    const field = ["spec", "syncPolicy", "automated"];
    const record = { object: refOf(app), field, during: null, write: "made", outcome: null };
    const store = { temporaryChanges: { all: async () => [record] } };
    const input = { edits: { object: refOf(deployment(2)), fields: [] }, clusters: clustersWith([deployment(2), app]) };
    return (await findApp({ store, systems: { repositories: () => [repositoryWith()] } }, input)).app.isSuspended;
  };
  assert.deepEqual([await isSuspended({}), await isSuspended({ automated: { selfHeal: true } })], [true, undefined]);
});
