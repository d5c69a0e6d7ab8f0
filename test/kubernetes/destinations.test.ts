// Tests how the cluster behind an Argo CD destination is confirmed, and which rights a person needs there.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkRightsAtDestination, confirmDestinations } from "../../src/kubernetes/live/destinations.ts";
import { refusedAs } from "../commands/make.ts";
import { kind } from "../dispatch/clusters.ts";
import { unreachable } from "../dispatch/execute/samples.ts";

const kinds = [
  kind("applications", "argoproj.io", { kind: "Application", shortNames: [] }),
  kind("deployments", "apps", { kind: "Deployment", shortNames: [] }),
  kind("configmaps", "", { kind: "ConfigMap", shortNames: [] }),
  kind("secrets", "", { kind: "Secret", shortNames: [] }),
];
const web = { group: "apps", kind: "Deployment", namespace: "shop", name: "web" };
const confirmed = [{ cluster: "edge", environment: "production" }];

const application = (name, resources) => ({
  kind: "Application",
  metadata: { name, namespace: "argocd", uid: name },
  spec: { destination: { name: "edge" } },
  status: { resources },
});

/** The hub has the app, and every object in `edge` names it as its owner. */
function hubWith(app, mayRead) {
  const kindsRead = [];
  const labels = { "argocd.argoproj.io/instance": app.metadata.name };
  const hub = { info: { name: "hub" }, kinds: async () => kinds, read: async () => app };
  const edge = {
    info: { name: "edge", environment: "production", argoCd: [{ hub: "hub", name: "edge" }] },
    kinds: async () => kinds.slice(1),
    mayRead,
    async read({ kind, namespace, name }) {
      kindsRead.push(kind.kind);
      return { metadata: { namespace, name, labels } };
    },
  };
  return { clusters: { all: () => [hub.info, edge.info], get: (name) => ({ hub, edge })[name] }, kindsRead };
}

test("apps that have deployed nothing do not keep a destination from being confirmed", async () => {
  const shop = application("shop", [web]);
  const apps = [...["a", "b", "c"].map((name) => application(name, [])), shop];
  assert.deepEqual([...(await confirmDestinations(hubWith(shop).clusters, "hub", apps)).values()], confirmed);
});

test("no Secret is read to confirm a destination", async () => {
  const resources = ["Secret", "ConfigMap"].map((kind) => ({ kind, namespace: "shop", name: "web" }));
  const shop = application("shop", resources);
  const { clusters, kindsRead } = hubWith(shop);
  assert.deepEqual([...(await confirmDestinations(clusters, "hub", [shop])).values()], confirmed);
  assert.deepEqual(kindsRead, ["ConfigMap"]);
});

function checkRights(mayRead) {
  const object = application("shop", [web, { ...web, namespace: "billing" }]);
  return checkRightsAtDestination(hubWith(object, mayRead).clusters, { object, ref: { cluster: "hub" } });
}

test("a person must be able to read the app's workloads in each namespace of its destination", async () => {
  assert.equal(await checkRights(async () => true), null);
  assert.match(
    refusedAs(await checkRights(async ({ namespace }) => namespace === "shop")),
    /^cluster-forbids: Argo CD application shop deploys to billing on edge, where you may not get deployments\./,
  );
});

test("a destination that does not answer is reported as unreachable, and not as a missing right", async () => {
  assert.match(
    refusedAs(await checkRights(async () => unreachable)),
    /^cluster-unreachable: Argo CD application shop deploys to shop on edge\. The cluster does not answer\./,
  );
});
