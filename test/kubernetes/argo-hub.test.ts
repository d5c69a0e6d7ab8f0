// Tests how the owner of an object is found in hubs, and what a mapping changes in the reach of an app.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../src/core/refusal.ts";
import { ownerClaims } from "../../src/kubernetes/gitops/claimed-owners.ts";
import { deployedThrough, formatAppDestination } from "../../src/kubernetes/gitops/deployed.ts";
import { confirmDestinations } from "../../src/kubernetes/live/destinations.ts";
import { provenOwner } from "../../src/kubernetes/live/owners.ts";

const kinds = [
  { group: "argoproj.io", resource: "applications", kind: "Application", singular: "application", namespaced: true },
  { group: "apps", resource: "deployments", kind: "Deployment", singular: "deployment", namespaced: true },
];
const ref = { cluster: "eu", kind: kinds[1], namespace: "shop", name: "web" };
const annotations = { "argocd.argoproj.io/tracking-id": "web:apps/Deployment:shop/web" };
const workload = { kind: "Deployment", metadata: { namespace: "shop", name: "web", annotations } };
const [claim] = ownerClaims(workload, ref);

const appIn = (cluster: string, name: string, namespace = "argocd") => ({
  kind: "Application",
  metadata: { namespace, name: "web", uid: `${cluster}/${namespace}` },
  spec: { destination: { name, namespace: "shop" } },
  status: { resources: [{ group: "apps", kind: "Deployment", namespace: "shop", name: "web" }] },
});

function clustersWith(objects, { argoCd = [{ hub: "a", name: "eu" }], silent = "" } = {}) {
  const infos = [{ name: "eu", environment: "production", argoCd }, { name: "a" }, { name: "b" }];
  const asked: string[] = [];
  const get = (name: string) => ({
    info: infos.find((info) => info.name === name),
    isSilent: () => name === silent,
    kinds: async () => asked.push(name) && kinds,
    read: async ({ kind, namespace }) =>
      objects[name]?.find((object) => object.kind === kind.kind && object.metadata.namespace === namespace) ?? null,
    list: async () => ({ items: [] }),
  });
  return { all: () => infos, get, asked };
}

async function findOwner(clusters): Promise<string | undefined> {
  const owner = await provenOwner(clusters, claim, ref);
  return isRefusal(owner) ? owner.message : owner?.ref.uid;
}

test("Guarantee (delivery): An app in a hub owns an object only if its destination is mapped to that object's cluster", async () => {
  assert.equal(await findOwner(clustersWith({ a: [appIn("a", "eu")] })), "a/argocd");
  for (const destination of ["us", "in-cluster"])
    assert.equal(await findOwner(clustersWith({ a: [appIn("a", destination)] })), undefined);
  const argoCd = [{ hub: "a", name: "eu", namespace: "team" }];
  assert.equal(
    await findOwner(clustersWith({ a: [appIn("a", "eu"), appIn("a", "eu", "team")] }, { argoCd })),
    "a/team",
  );
});

test("apps of two hubs that list the same object are both named, and confirm no destination", async () => {
  const argoCd = ["a", "b"].map((hub) => ({ hub, name: "eu" }));
  const clusters = clustersWith({ eu: [workload], a: [appIn("a", "eu")], b: [appIn("b", "eu")] }, { argoCd });
  assert.match((await findOwner(clusters)) ?? "", /Both a:argocd\/.* and b:argocd\/.* list it/);
  assert.equal((await confirmDestinations(clusters, "a", [appIn("a", "eu")])).size, 0);
});

test("no hub is asked without a mapping, if the cluster has the app itself, or if the hub has just timed out", async () => {
  const hub = { a: [appIn("a", "eu")] };
  for (const [clusters, owner] of [
    [clustersWith(hub, { argoCd: [] }), undefined],
    [clustersWith({ ...hub, eu: [appIn("eu", "in-cluster")] }), "eu/argocd"],
    [clustersWith(hub, { silent: "a" }), "Cluster a does not answer."],
  ]) {
    assert.equal(await findOwner(clusters), owner);
    assert.deepEqual(clusters.asked, ["eu"]);
  }
});

test("an ApplicationSet reaches a mapped cluster only by a destination that is not templated", async () => {
  const app = appIn("a", "eu");
  const destinations = await confirmDestinations(clustersWith({ eu: [workload], a: [app] }), "a", [app]);
  const reach = (name: string) => {
    const template = { spec: { destination: { name, namespace: "shop" } } };
    const set = { kind: "ApplicationSet", metadata: { namespace: "argocd" }, spec: { template } };
    return deployedThrough({ apps: [set, app], unread: [], destinations }).map(({ cluster }) => cluster ?? "any");
  };
  assert.deepEqual([reach("eu"), reach("{{name}}")], [["eu"], ["any", "eu"]]);
  // This text is in the digests of waiting syncs.
  assert.equal(formatAppDestination(app), "shop (in another cluster)");
});
