// What `sync` does with Flux, on its real controllers and on the fakes alike.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { definition } from "../../demo/gitops/seed.ts";
import { type JsonObject, listAt, textAt } from "../../src/core/json/json.ts";
import { approve, messageText, requestAndComplete, requestChange, waitForCardText } from "../support/chat.ts";
import { waitForMatch } from "../support/gitops-story.ts";
import { ana, type BotEnv, ben } from "../support/test-env.ts";

export interface FluxWorld {
  readonly place: BotEnv;
  readonly gitUrl: string;
  readonly helmUrl: string;
  /** Commits a Deployment for each path, and returns the hash. */
  readonly commit: (deployments: Readonly<Record<string, JsonObject>>) => Promise<string> | string;
  readonly publish: (chart: string, version: string) => unknown;
  readonly failUpgrades: (error: string | null) => unknown;
  readonly put: (object: JsonObject) => unknown;
  readonly edit: (kind: string, namespace: string, name: string, patch: JsonObject) => unknown;
  readonly get: (kind: string, namespace: string, name: string) => Promise<JsonObject>;
}

const groups = ["source", "kustomize", "helm"].map((one) => `${one}.toolkit.fluxcd.io`);
const rbac = "rbac.authorization.k8s.io";
export const fluxNamespaces = ["flux-system", "teams", "store", "billing"];

export function fluxObject(kind: string, path: string, spec: JsonObject): JsonObject {
  const [namespace = "", name = ""] = path.split("/");
  const own = { Kustomization: `${groups[1]}/v1`, HelmRelease: `${groups[2]}/v2` }[kind];
  return {
    apiVersion: own ?? `${groups[0]}/v1`,
    kind,
    metadata: { namespace, name },
    spec: { interval: "1h", ...spec },
  };
}

/** The group `oidc:readers` may read all of Flux, and write nothing. */
export const namespacesAndRights: readonly JsonObject[] = [
  ...fluxNamespaces.map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name: "flux-view" },
    rules: [
      { apiGroups: groups, resources: ["*"], verbs: ["get", "list"] },
      { apiGroups: ["", "apps"], resources: ["namespaces", "deployments"], verbs: ["get", "list"] },
    ],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: "flux-view" },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "flux-view" },
    subjects: [{ apiGroup: rbac, kind: "Group", name: "oidc:readers" }],
  },
];

/** For a fake cluster, which has no definition from helm-controller. */
export const fluxSurroundings = [definition(`${groups[2]}`, "v2", "HelmRelease"), ...namespacesAndRights];

const destinations = { cart: "store", cache: "store", invoices: "billing" };

function deployment(name: string, namespace: string, tag: string): JsonObject {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: "app", image: `${name}:${tag}` }] } };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name, namespace }, spec };
}

export const requestedAt = (object: JsonObject | undefined): string =>
  textAt(object, "metadata", "annotations", "reconcile.fluxcd.io/requestedAt");

export async function fluxContract(t: TestContext, world: FluxWorld): Promise<void> {
  const { place, put, edit, get } = world;
  const release = async (tag: string): Promise<string> => {
    const all = Object.entries(destinations).map(([name, to]) => [name, deployment(name, to, tag)] as const);
    return (await world.commit(Object.fromEntries(all))).slice(0, 7);
  };
  const imageOf = async (name: keyof typeof destinations) =>
    textAt(await get("Deployment", destinations[name], name), "spec", "template", "spec", "containers", 0, "image");
  const settled = (kind: string, name: string, says: RegExp) =>
    waitForMatch(
      `${name} says ${says.source}`,
      async () => JSON.stringify(listAt(await get(kind, "teams", name), "status", "conditions")),
      says,
    );
  const applied = async (revision: string) => {
    for (const name of Object.keys(destinations))
      await settled("Kustomization", name, RegExp(`Applied revision: main@sha1:${revision}`));
  };
  const editSource = (patch: JsonObject) => edit("GitRepository", "flux-system", "fleet", patch);

  const first = await release("v1");
  await put(fluxObject("GitRepository", "flux-system/fleet", { url: world.gitUrl, ref: { branch: "main" } }));
  const sourceRef = { kind: "GitRepository", namespace: "flux-system", name: "fleet" };
  for (const name of Object.keys(destinations)) {
    const dependsOn = name === "cart" ? [{ name: "cache" }] : [];
    await put(fluxObject("Kustomization", `teams/${name}`, { path: name, prune: false, sourceRef, dependsOn }));
  }
  await applied(first);

  await t.test(
    "a sync deploys a commit that Flux has not fetched yet, and names the other apps of the source",
    async () => {
      const card = await requestChange(place, ana, "sync teams/cache");
      assert.match(
        messageText(card),
        /first fetches GitRepository flux-system\/fleet.*2 other apps, in billing, store/,
      );
      // A Receiver does this at each push, and it voids no vote.
      await editSource({ metadata: { annotations: { "reconcile.fluxcd.io/requestedAt": "push" } } });
      const source = async () =>
        textAt(await get("GitRepository", "flux-system", "fleet"), "status", "lastHandledReconcileAt");
      await waitForMatch("the push is handled", source, /^push$/);
      const revision = await release("v2");
      await approve(place, ben, card);
      assert.match(await waitForCardText(place, card, /done and verified|failed/), RegExp(`has applied .*${revision}`));
      await applied(revision);
      assert.deepEqual([await imageOf("cache"), await imageOf("invoices")], ["cache:v2", "invoices:v2"]);
    },
  );

  await t.test("a sync waits for a dependency", async () => {
    await edit("Kustomization", "teams", "cache", { spec: { suspend: true } });
    const revision = await release("v3");
    const card = await requestChange(place, ana, "sync teams/cart");
    await approve(place, ben, card);
    const shown = () => place.slack.messages(card.channel).filter(({ ts }) => ts === card.ts);
    await waitForMatch(
      "the card waits",
      () => shown().map(messageText).join(),
      /Flux is waiting: dependency 'teams\/cache'/,
    );
    await edit("Kustomization", "teams", "cache", { spec: { suspend: false } });
    await waitForCardText(place, card, /done and verified/);
    assert.equal(await imageOf("cart"), "cart:v3");
    await applied(revision);
  });

  await t.test("Guarantee (delivery): A Flux app is not asked to sync if the fetch of its source fails", async () => {
    await editSource({ spec: { url: `${world.gitUrl}.moved` } });
    const said = await requestAndComplete(place, ana, "sync teams/invoices", /failed|done and verified/);
    assert.match(said, /could not fetch GitRepository flux-system\/fleet: .*repository not found/);
    assert.equal(requestedAt(await get("Kustomization", "teams", "invoices")), "");
    await requestAndComplete(place, ana, "sync teams/invoices --no-fetch");
    await editSource({ spec: { url: world.gitUrl } });
    await requestAndComplete(place, ana, "sync teams/invoices");
  });

  await t.test("a sync tries an exhausted release again, and finds a new version of its chart", async () => {
    await world.failUpgrades("quota exceeded");
    await world.publish("chat", "1.0.0");
    await put(fluxObject("HelmRepository", "flux-system/charts", { url: world.helmUrl }));
    const charts = { kind: "HelmRepository", namespace: "flux-system", name: "charts" };
    const spec = { chart: "chat", version: "1.x", sourceRef: charts };
    await put(fluxObject("HelmRelease", "teams/chat", { chart: { spec } }));
    await settled("HelmRelease", "chat", /RetriesExceeded/);
    await world.failUpgrades("timed out");
    const said = await requestAndComplete(place, ana, "sync teams/chat", /failed|done and verified/);
    assert.match(said, /The sync failed: Helm upgrade failed: .*timed out/);
    await world.failUpgrades(null);
    assert.match(await requestAndComplete(place, ana, "sync teams/chat"), /Flux has applied 1\.0\.0/);
    await world.publish("chat", "1.1.0");
    assert.match(await requestAndComplete(place, ana, "sync teams/chat"), /Flux has applied 1\.1\.0/);
  });

  await t.test(
    "Guarantee (delivery): A sync does not fetch a Flux source that also feeds an app in a frozen namespace",
    async () => {
      await release("v4");
      const waiting = await requestChange(place, ana, "sync teams/cart");
      await requestAndComplete(place, ana, "freeze production/billing for 2h because of the audit");
      await approve(place, ben, waiting);
      await waitForCardText(place, waiting, /on hold/);
      const card = await requestChange(place, ana, "sync teams/cache");
      assert.match(messageText(card), /The source is not fetched.*the audit/is);
      await approve(place, ben, card);
      await waitForCardText(place, card, /done and verified/);
      assert.deepEqual([await imageOf("cache"), await imageOf("invoices")], ["cache:v3", "invoices:v3"]);
    },
  );
}
