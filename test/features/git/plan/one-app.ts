// Plans `scale web 3` in a repository whose app has two services, with the real renderer and without a bot.
import assert from "node:assert/strict";
import { after } from "node:test";
import { stringify } from "yaml";
import { type FakeChanges, FakeRepository } from "../../../../demo/fakes/system/git/fake-repository.ts";
import { commitView } from "../../../../src/changes/commit.ts";
import { digestOf } from "../../../../src/core/json/digest.ts";
import type { JsonObject } from "../../../../src/core/json/json.ts";
import { replicasPath } from "../../../../src/core/records/edit.ts";
import { type CommitChange, findCommit } from "../../../../src/core/records/git.ts";
import { isRefusal, type Refusal } from "../../../../src/core/refusal.ts";
import { routeViaGit } from "../../../../src/features/git/plan/route.ts";
import { openRenderer } from "../../../../src/integrations/rendering/index.ts";
import { openManifests } from "../../../../src/integrations/yaml/manifests.ts";
import { memoryHost } from "../run/memory-host.ts";
import { application, changeFrom, clusterDown, clustersWith, configMap, deployment, repoURL } from "./samples.ts";

const manifests = openManifests({ deadlineMs: 120_000 });
const plainRenderer = openRenderer({ searchPath: "" } as never);
after(() => Promise.all([manifests.close(), plainRenderer.close()]));

export const web = (replicas: number, more: JsonObject = {}) => ({
  "shop/web.yaml": stringify(deployment(replicas, more)),
});
export const neighbour = (value: string) => ({ "shop/cart.yaml": stringify(configMap("cart", value)) });

export function hook(value: string): FakeChanges {
  const metadata = { name: "migrate", namespace: "shop", annotations: { "argocd.argoproj.io/hook": "PreSync" } };
  return { "shop/hook.yaml": stringify({ ...configMap("migrate", value), metadata }) };
}

export const digestOfCommit = (change: CommitChange): string =>
  digestOf(commitView(change).content({ key: "key", identities: new Map([["prod", "cluster-1"]]) }));

/** `spec` is added to that of the Application `shop`, which has synced the first commit. */
export function oneApp(spec: JsonObject = {}) {
  const git = new FakeRepository("acme/deploy", { ...web(2), ...neighbour("v1"), ...hook("v1") });
  const repository = { ...memoryHost(git), matches: (url: string) => url === repoURL };
  const objects: JsonObject[] = [deployment(2)];
  function setApp(more: JsonObject = {}, revision = git.log("main").at(-1)?.id ?? ""): void {
    const app = application("shop", { ...spec, ...more });
    objects[1] = { ...app, status: { ...Object(app.status), history: [{ revision }] } };
  }
  setApp();
  const clusters = clustersWith(objects, { mayWrite: async () => null });
  Object.assign(clusters.get("prod") ?? {}, { kindOf: async () => clusterDown });
  const deps = {
    systems: { repositories: () => [repository] },
    store: { temporaryChanges: { all: async () => [] } },
    clock: { now: () => 0 },
    clusters,
    renderer: { ...plainRenderer },
    manifests,
  };
  const change = changeFrom(deployment(2), deployment(3));
  const edits = { object: change.object, fields: [{ path: replicasPath, before: 2, after: 3 }] };
  const direct = { draft: { changes: [change], edits, risks: [], goals: [], notes: [], undo: {} }, changes: [change] };

  async function planOrRefuse(approved?: CommitChange, context = {}): Promise<CommitChange | Refusal> {
    const commandContext = { person: {}, ...(approved && { approved: [approved] }), ...context };
    const input = { edits, direct, decideFrom: async () => direct, clusters, commandContext, digestKey: "key" };
    const routed = await routeViaGit(deps as never, input as never);
    return isRefusal(routed) ? routed : (findCommit(routed?.changes ?? []) ?? assert.fail(JSON.stringify(routed)));
  }
  async function plan(approved?: CommitChange): Promise<CommitChange> {
    const planned = await planOrRefuse(approved);
    return isRefusal(planned) ? assert.fail(planned.message) : planned;
  }
  return {
    git,
    repository,
    objects,
    deps,
    setApp,
    plan,
    planOrRefuse,
    execution: { deps, clusters } as never,
    requestFor: (commit: CommitChange) => ({ id: "r-0000001", plan: { changes: [commit] }, digestKey: "key" }) as never,
    /** Somebody else's commit to main. Returns how a message names it. */
    push(changes: FakeChanges, message = "Release"): string {
      return `Commit ${git.push("main", changes, { message, author: "Dana" }).id.slice(0, 7)} “${message}” by Dana`;
    },
  };
}
