// Tests which changes go through Git and which stay direct, and what a person is offered when no commit can be planned.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../../src/core/json/json.ts";
import type { GitRepository } from "../../../../src/core/ports/git.ts";
import type { RouteInput } from "../../../../src/core/ports/plan-route.ts";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { routeViaGit } from "../../../../src/features/git/plan/route.ts";
import {
  application,
  changeFrom,
  clusterDown,
  clustersWith,
  deployment,
  hostDown,
  noClusters,
  refOf,
  refusalIn,
  repositoryWith,
} from "./samples.ts";

interface Case extends Partial<Pick<RouteInput, "changes" | "clusters" | "intent">> {
  readonly app?: JsonObject;
  readonly draft?: object;
  readonly commandContext?: object;
  readonly repositories?: readonly GitRepository[];
  readonly temporaryChanges?: readonly object[];
}

const scaleOf = (subresource?: string) => changeFrom(deployment(2), deployment(3), subresource);
const scale = scaleOf("scale");
const unreachable = (over: Partial<GitRepository> = {}) => repositoryWith({ head: async () => hostDown, ...over });
const shopWith = (spec: JsonObject) => application("shop", spec);
const manual = shopWith({ syncPolicy: {} });
const unreadable = (kind: string) => clustersWith([deployment(2), application("shop")], { unreadable: kind });

/** Scales `web` to 3, as Git has it already. The Git host is down by default, so each attempt at a commit shows. */
async function route({ app = application("shop"), repositories = [unreachable()], ...of }: Case) {
  const changes = of.changes ?? [scale];
  const input = {
    draft: { changes, risks: [], ...of.draft },
    changes,
    intent: of.intent ?? "scale",
    clusters: of.clusters ?? clustersWith([deployment(2), app]),
    commandContext: of.commandContext ?? {},
    digestKey: "key",
  };
  const deps = {
    systems: { repositories: () => repositories },
    store: { temporaryChanges: { all: async () => of.temporaryChanges ?? [] } },
    renderer: { render: async () => [deployment(3)] },
  };
  const routed = await routeViaGit(deps as never, input as never);
  return { routed, isUntouched: routed === (input as unknown) };
}

const refusalFor = async (of: Case) => refusalIn((await route(of)).routed);
const ignoresReplicas = shopWith({ ignoreDifferences: [{ kind: "Deployment", jsonPointers: ["/spec/replicas"] }] });
const autoscaled = { risks: [{ kind: "autoscaler-owns" }] };
const suspensionOf = (app: JsonObject) => [{ object: refOf(app), write: "written", outcome: null }];

const direct: Readonly<Record<string, Case>> = {
  "a plan without changes": { changes: [] },
  "a plan of two changes": { changes: [scale, scale] },
  "a creation": { changes: [{ ...scale, operation: "create" }] },
  "a restart": { intent: "restart" },
  "a temporary change": { draft: { end: {} } },
  "a change that may never be a commit": { commandContext: { git: "never" } },
  "a rollback that changes only a status": { intent: "rollback", changes: [scaleOf("status")] },
  "a step that is planned ahead of its run": { commandContext: { isAhead: true } },
  "a change that was approved without a commit": { commandContext: { approved: [scale] } },
  "a scale of a workload that an autoscaler owns": { draft: autoscaled },
  "a scale of a workload whose replicas the app ignores": { app: ignoresReplicas },
  "a change in a cluster that no repository is configured for": { repositories: [unreachable({ clusters: ["dev"] })] },
  "a change in a cluster that is no longer configured": { clusters: noClusters },
  "a change without any repository, even if the app can't be read,": {
    repositories: [],
    clusters: unreadable("Application"),
  },
  "a change of a workload that no app deploys": { clusters: clustersWith([deployment(2)]) },
  "a change whose app follows another repository": { repositories: [unreachable({ matches: () => false })] },
  "a change whose app is suspended": { app: shopWith({ syncPolicy: { automated: { enabled: false } } }) },
  "a change whose app the bot has suspended by removing its automatic sync": {
    app: manual,
    temporaryChanges: suspensionOf(manual),
  },
};

for (const [what, one] of Object.entries(direct))
  test(`${what} stays direct`, async () => assert.ok((await route(one)).isUntouched));

test("those exceptions don't extend to another cluster, another verb or another app", async () => {
  const setImage: Case = { intent: "set image", changes: [scaleOf()] };
  const cases: readonly Case[] = [
    {},
    { repositories: [unreachable({ clusters: ["prod"] })] },
    { ...setImage, draft: autoscaled },
    { ...setImage, app: ignoresReplicas },
    { temporaryChanges: suspensionOf(application("other")) },
  ];
  for (const one of cases) assert.equal((await refusalFor(one)).message, hostDown.message);
});

test("a change is refused while the workload or its app can't be read", async () => {
  for (const kind of ["Deployment", "Application"])
    assert.deepEqual(await refusalFor({ clusters: unreadable(kind) }), clusterDown);
});

test("without a commit, a rollback and a change that no app would undo are made directly, and say why", async () => {
  for (const one of [{ intent: "rollback" }, { app: manual }] as const) {
    const { routed } = await route(one);
    assert.ok(!isRefusal(routed));
    assert.deepEqual([routed.changes, routed.draft.highlights], [[scale], [`No commit: ${hostDown.message}`]]);
  }
});

test("a rollback that must be a commit is refused when it can't be one", async () => {
  const refusal = await refusalFor({ intent: "rollback", commandContext: { git: "only" } });
  assert.deepEqual(refusal, { ...hostDown, isOfCommit: true });
});

test("a refused commit offers to suspend an app that syncs by itself", async () => {
  const { choices } = await refusalFor({});
  assert.deepEqual(choices, [
    { label: "Suspend the app for 1h", command: "suspend prod:argocd/application/shop for 1h" },
  ]);
});

test("an approved commit never turns into a direct change, and no suspension is offered for a manual app", async () => {
  assert.deepEqual(await refusalFor({ app: manual, commandContext: { approved: [{ kind: "commit" }] } }), hostDown);
});

test("where Git already has the value, the refusal offers to show the app instead of suspending it", async () => {
  const { code, choices } = await refusalFor({ repositories: [repositoryWith()] });
  assert.equal(code, "already-so");
  assert.deepEqual(choices, [{ label: "Show the app", command: "apps prod:argocd/application/shop" }]);
});

test("a scale stays direct only if a rule ignores the replicas of this very workload", async () => {
  const rule = { kind: "Deployment", name: "web", jsonPointers: ["/spec/replicas"] };
  const isDirect = async (more: JsonObject) =>
    (await route({ app: shopWith({ ignoreDifferences: [{ ...rule, ...more }] }) })).isUntouched;
  assert.equal(await isDirect({}), true);
  for (const more of [{ kind: "StatefulSet" }, { name: "worker" }, { jsonPointers: ["/spec/template"] }])
    assert.equal(await isDirect(more), false, JSON.stringify(more));
});

test("a suspension counts neither for an app that was created again, nor for a copy in another cluster", async () => {
  for (const more of [{ uid: "uid-earlier" }, { cluster: "standby" }]) {
    const temporaryChanges = suspensionOf(application("shop")).map((one) => ({
      ...one,
      object: { ...one.object, ...more },
    }));
    assert.equal((await refusalFor({ temporaryChanges })).message, hostDown.message);
  }
});
