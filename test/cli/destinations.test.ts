// Tests how the destinations of an Argo CD hub are matched to clusters.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { evidenceKinds, toSeenWorkload } from "../../src/cli/destinations/evidence.ts";
import { matchDestinations, toHubApps } from "../../src/cli/destinations/match.ts";
import { mapAt } from "../../src/core/json/json.ts";
import { appTo, deployed, listingApp } from "./doctor-git-env.ts";

const address = "https://east.example.com";
const web = deployed("web");
const [byName, byAddress] = [appTo("web", { name: "east" }), appTo("web", { server: "https://EAST.example.com:443/" })];
const withStatus = (app: JsonObject, status: JsonObject) => ({
  ...app,
  status: { ...mapAt(app, "status"), ...status },
});
const notDeployed = {
  health: { status: "Missing" },
  resources: [{ group: "apps", kind: "Deployment", namespace: "marketing", name: "web", status: "OutOfSync" }],
};

interface Row {
  readonly app: JsonObject;
  /** The Deployments of each cluster; null if they can't be listed. */
  readonly east: readonly JsonObject[] | null;
  readonly west?: readonly JsonObject[] | null;
  readonly westAddress?: string;
  /** Stored in east, for an Argo CD of its own. */
  readonly local?: JsonObject;
  readonly found: string | null;
  readonly fitting: string;
}

const rows: Record<string, Row> = {
  "one cluster runs the workload": { app: byName, east: [web], found: "east", fitting: "east" },
  "two do": { app: byName, east: [web], west: [web], found: null, fitting: "east west" },
  "the workload names another app": { app: byName, east: [deployed("web", { app: "old" })], found: null, fitting: "" },
  "it names an app of another namespace": {
    app: byName,
    east: [deployed("web", { app: "team_web" })],
    found: null,
    fitting: "",
  },
  "another cluster can't be read": { app: byName, east: [web], west: null, found: null, fitting: "east" },
  "the cluster's own Argo CD has such an app": {
    app: byName,
    east: [web],
    local: listingApp("web"),
    found: null,
    fitting: "east",
  },
  "the app runs another image": {
    app: withStatus(byName, { summary: { images: ["web:v9"] } }),
    east: [web],
    found: null,
    fitting: "east",
  },
  "the address decides between two": { app: byAddress, east: [web], west: [web], found: "east", fitting: "east" },
  "the address is enough before the first sync": {
    app: withStatus(byAddress, notDeployed),
    east: [],
    found: "east",
    fitting: "east",
  },
  "the address is not enough against the evidence": { app: byAddress, east: [], found: null, fitting: "" },
  "the evidence decides behind one address": {
    app: byAddress,
    east: [],
    west: [web],
    westAddress: address,
    found: "west",
    fitting: "west",
  },
  "address and evidence disagree": { app: byAddress, east: null, west: [web], found: null, fitting: "east west" },
};

for (const [title, { app, east, west = [], westAddress = "", local, found, fitting }] of Object.entries(rows))
  test(`a destination, where ${title}`, () => {
    const [kind] = evidenceKinds;
    assert.ok(kind);
    const seen = (objects: Row["east"]) => objects && new Map(objects.map((object) => toSeenWorkload(kind, object)));
    const matches = matchDestinations(
      [...toHubApps([], "hub", [app]), ...toHubApps([], "east", local ? [local] : [])],
      [
        { name: "east", addresses: [address], workloads: seen(east) },
        { name: "west", addresses: [westAddress], workloads: seen(west) },
      ],
    );
    assert.deepEqual(
      matches.map((match) => [match.found, match.fitting.join(" ")]),
      [[found, fitting]],
    );
  });

test("an entry names the namespace only where a hub has two Argo CDs, and never holds a password", () => {
  const entries = (...apps: JsonObject[]) =>
    matchDestinations(toHubApps([], "hub", apps), []).map(({ entry }) => entry);
  assert.deepEqual(
    entries(appTo("a", { server: "https://ci:hunter2@east.example.com" }), appTo("b", { server: "east" })),
    [{ hub: "hub", server: address }],
  );
  assert.deepEqual(entries(byName, withStatus(byName, { controllerNamespace: "team" })), [
    { hub: "hub", namespace: "argocd", name: "east" },
    { hub: "hub", namespace: "team", name: "east" },
  ]);
});
