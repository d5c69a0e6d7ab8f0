// Tests when `--now` suspends the app and changes the cluster before the commit.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import type { JsonObject } from "../../../../src/core/json/json.ts";
import type { RenderJob } from "../../../../src/core/ports/rendering.ts";
import { replicasPath } from "../../../../src/core/records/edit.ts";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { routeViaGit } from "../../../../src/features/git/plan/route.ts";
import { openManifests } from "../../../../src/integrations/yaml/manifests.ts";
import { withSearch } from "../locate/layout.ts";
import { application, changeFrom, clusterDown, clustersWith, deployment, repositoryWith } from "./samples.ts";

const manifests = openManifests({ deadlineMs: 120_000 });
after(() => manifests.close());

const file = "shop/web.yaml";
const files = { [file]: stringify(deployment(2)) };
const renderer = {
  inputs: async () => [{ path: file, role: "manifest" }],
  render: async ({ edited }: RenderJob) => [parse(edited?.get(file) ?? files[file])],
};

interface Case {
  readonly isAtOnce?: true;
  readonly app?: JsonObject;
  /** The cluster's replicas. Git has 2, from which the verb goes to 3. */
  readonly running?: number;
}

/** Returns the kinds of the planned changes. */
function plan({ isAtOnce, app = application("shop"), running = 2 }: Case) {
  const scaled = (from: number, to: number) => {
    const change = changeFrom(deployment(from), deployment(to));
    const edits = { object: change.object, fields: [{ path: replicasPath, before: from, after: to }] };
    return { draft: { changes: [change], edits, risks: [], goals: [], isAtOnce }, changes: [change] };
  };
  const direct = scaled(running, running + 1);
  const clusters = clustersWith([deployment(running), app], { mayWrite: async () => null });
  Object.assign(clusters.get("prod") ?? {}, { kindOf: async () => clusterDown });
  const input = {
    edits: direct.draft.edits,
    direct,
    decideFrom: async () => scaled(2, 3),
    clusters,
    commandContext: {},
    digestKey: "key",
  };
  return withSearch({ files, set: [] } as never, { renderer, manifests } as never, async ({ trees }) => {
    const repository = repositoryWith({ withTree: (_commit, use) => use(trees[0].directory) });
    const deps = {
      systems: { repositories: () => [repository] },
      store: { temporaryChanges: { all: async () => [] } },
      clock: { now: () => 0 },
      clusters,
      renderer,
      manifests,
    };
    const routed = await routeViaGit(deps as never, input as never);
    assert.ok(routed !== null && !isRefusal(routed), JSON.stringify(routed));
    return routed.changes.map((change) => (change.kind === "object" ? change.object.kind.kind : change.kind));
  });
}

test("only with --now is the app suspended and the workload changed before the commit", async () => {
  assert.deepEqual(await plan({ isAtOnce: true }), ["Application", "Deployment", "commit"]);
  assert.deepEqual(await plan({}), ["commit"]);
});

test("--now only commits if the cluster has the new values already", async () => {
  assert.deepEqual(await plan({ isAtOnce: true, running: 3 }), ["commit"]);
});

test("--now only commits if the app does not sync by itself", async () => {
  assert.deepEqual(await plan({ isAtOnce: true, app: application("shop", { syncPolicy: {} }) }), ["commit"]);
});
