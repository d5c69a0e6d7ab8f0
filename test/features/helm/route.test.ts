// Tests which edits of an object that Helm owns go to its release, and what a refused upgrade offers.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { type FieldPath, replicasPath } from "../../../src/core/records/edit.ts";
import { type Refusal, refuse } from "../../../src/core/refusal.ts";
import { flag } from "../../../src/core/verbs/params.ts";
import { routeViaHelm } from "../../../src/features/helm/route.ts";
import { clusterDown, deployment, refOf, refusalIn } from "../git/plan/samples.ts";

interface Case {
  /** Replaces parts of a verb that has `--via`, and that upgrades by default. */
  readonly action?: object;
  readonly via?: string;
  readonly commandContext?: object;
  readonly labels?: JsonObject;
  readonly path?: FieldPath;
  /** The workload's spec in the release. */
  readonly spec?: JsonObject;
  readonly direct?: Refusal;
  readonly isUnreadable?: true;
}

const patch = { draft: { undo: { kind: "none" } }, changes: [] };
const alreadySo = refuse("already-so", "web already has 3 replicas.", "");
const fromRelease = refuse("over-limit", "Decided from the release's values.", "Ask for fewer.");
const withoutFlag = { params: {} };

/** Scales `web` in a run's step. The verb refuses the release's values, so each attempt at an upgrade shows. */
function route({ labels = {}, spec = { replicas: 2 }, path = replicasPath, via, ...of }: Case) {
  const object = { ...deployment(2), metadata: { name: "web", namespace: "shop", labels } };
  const helm = {
    history: async () => (of.isUnreadable ? clusterDown : [{ name: "shop", status: "deployed" }]),
    content: async () => ({ objects: [{ ...object, spec }] }),
    checkProgram: () => null,
  };
  const planner = {
    deps: { inForce: () => ({ helm: { upgradeByDefault: false } }) },
    portsFor: () => ({ clusters: { get: () => ({ info: { name: "prod" }, helm: async () => helm }) } }),
  };
  const edit = {
    action: { name: "scale", params: { via: flag({ usage: "ROUTE", summary: "" }) }, ...of.action },
    invocation: { verb: "scale", args: via === undefined ? {} : { via } },
    commandContext: { isStep: true, ...of.commandContext },
    live: { object, ref: refOf(object) },
    release: { name: "shop", namespace: "shop" },
    edits: { object: refOf(object), fields: [{ path, before: 2, after: 3 }] },
    direct: of.direct ?? patch,
    decideFrom: async () => fromRelease,
  };
  return routeViaHelm(planner as never, edit as never);
}

const assertUpgrades = async (of: Case) => assert.equal(refusalIn(await route(of)).message, fromRelease.message);

test("an object that an app deploys gets no upgrade", async () => {
  assert.equal(await route({ via: "helm", labels: { "argocd.argoproj.io/instance": "shop" } }), null);
  await assertUpgrades({ via: "helm", labels: { "app.kubernetes.io/managed-by": "Helm" } });
});

test("--via cluster patches the cluster, although the verb upgrades by default", async () => {
  assert.deepEqual(await route({ via: "cluster" }), patch);
  await assertUpgrades({});
});

test("a verb without --via is left alone, unless it upgrades by default", async () => {
  assert.equal(await route({ action: withoutFlag }), null);
  await assertUpgrades({ action: { ...withoutFlag, defaultVia: "helm" } });
});

test("an approved request keeps its route, whatever the default is now", async () => {
  assert.deepEqual(await route({ commandContext: { approved: [{ kind: "object" }] } }), patch);
  await assertUpgrades({ action: { defaultVia: "cluster" }, commandContext: { approved: [{ kind: "release" }] } });
});

test("an unreadable release refuses the edit, unless the verb has refused it and nobody chose Helm", async () => {
  for (const one of [{}, { direct: alreadySo, via: "helm" }])
    assert.equal(refusalIn(await route({ ...one, isUnreadable: true })).message, clusterDown.message);
  assert.equal(await route({ direct: alreadySo, isUnreadable: true }), null);
});

test("only replicas that the chart does not set are left to the verb, and only if nobody chose Helm", async () => {
  assert.equal(await route({ spec: {} }), null);
  await assertUpgrades({ spec: {}, via: "helm" });
  await assertUpgrades({ spec: {}, path: ["spec", "paused"] });
  await assertUpgrades({ spec: { replicas: 2 } });
});

test("a refused upgrade offers the patch only if the verb can make it and has --via", async () => {
  assert.deepEqual(refusalIn(await route({})).choices, [
    { label: "Change only the cluster", command: "scale --via cluster" },
  ]);
  assert.deepEqual(await route({ direct: alreadySo }), fromRelease);
  assert.deepEqual(await route({ action: { ...withoutFlag, defaultVia: "helm" } }), fromRelease);
});
