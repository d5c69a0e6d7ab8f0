// Starts the real Argo CD with the applications of argo-cd-apps.ts, and deploys their two releases.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import { comparedRevision, syncedRevisions } from "../../../src/kubernetes/gitops/argo-history.ts";
import type { Teardown } from "../../support/test-env.ts";
import { type Crds, createRepository, installArgoCd, settingsOf } from "../argo-cd.ts";
import { output, type TestCluster } from "../test-cluster.ts";
import { until } from "../until.ts";
import { appNamespaceOf, filesOf, namespaces, projectsAndApps, type Release } from "./argo-cd-apps.ts";

/** An Argo CD, real or fake, as its admin sees it. */
export interface ArgoAdmin {
  applications(): Promise<readonly JsonObject[]>;
  /** A merge patch of an Application. */
  edit(namespace: string, name: string, patch: JsonObject): unknown;
  /** Returns the commit's hash. */
  push(release: Release): Promise<string>;
  /** A reason not to wait for the apps any longer. */
  hopeless?(): string | undefined;
}

/** Takes the apps from the first release, which is pushed already, to the second. Returns both commits. */
export async function deployReleases(admin: ArgoAdmin, first: string): Promise<readonly [string, string]> {
  const all = (what: string, holds: (app: JsonObject, name: string) => boolean) =>
    until({ what, withinMs: 180_000, everyMs: 500, hopeless: () => admin.hopeless?.() }, async () => {
      const apps = (await admin.applications()).filter((app) => holds(app, textAt(app, "metadata", "name")));
      return ["platform", ...Object.keys(appNamespaceOf)].every((name) =>
        apps.some((app) => textAt(app, "metadata", "name") === name),
      )
        ? apps
        : undefined;
    });
  const runs = (app: JsonObject, revision: string) =>
    syncedRevisions(app).at(-1)?.startsWith(revision) === true &&
    app.operation === undefined &&
    textAt(app, "status", "sync", "status") === "Synced" &&
    textAt(app, "status", "health", "status") === "Healthy";
  const retry = { limit: 30, backoff: { duration: "1s", factor: 1 } };
  await admin.edit(namespaces.argo, "kiosk", { operation: { sync: { revision: first }, retry } });
  const apps = await all("the first release", (app) => runs(app, first));
  const second = await admin.push(2);
  // As a webhook of the Git host does.
  const refresh = { metadata: { annotations: { "argocd.argoproj.io/refresh": "normal" } } };
  await Promise.all(
    apps.map(({ metadata }) => admin.edit(textAt(metadata, "namespace"), textAt(metadata, "name"), refresh)),
  );
  await all("the second release", (app, name) => {
    if (name === "ledger") return textAt(app, "status", "operationState", "message").startsWith("waiting for healthy");
    return name === "kiosk" || name === "platform" ? comparedRevision(app) === second : runs(app, second);
  });
  return [first, second];
}

/** It needs a cluster in which no other Argo CD, real or fake, runs. Resolves when the second release is out. */
export async function startCompanyArgoCd(
  t: Teardown,
  cluster: TestCluster,
  { crds = "current" }: { crds?: Crds } = {},
) {
  const directory = await mkdtemp(join(tmpdir(), "countersign-argo-"));
  const argo = await installArgoCd(t, cluster, { directory, crds });
  t.after(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }));
  const { repoURL, commit } = await createRepository(join(directory, "deploy"), []);
  const kubectl = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
  const admin: ArgoAdmin = {
    applications: async () =>
      listAt(JSON.parse(await kubectl("get", "applications", "-A", "-o", "json")), "items").map((one) => mapAt(one)),
    edit: (namespace, name, patch) =>
      kubectl("-n", namespace, "patch", "application", name, "--type=merge", "-p", JSON.stringify(patch)),
    push: (release) => commit(filesOf(repoURL, release)),
    hopeless: argo.ended,
  };
  const first = await admin.push(1);
  const items = [
    ...[namespaces.team, namespaces.workloads].map((name) => ({
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name },
    })),
    ...settingsOf(namespaces.legacy, { "application.resourceTrackingMethod": "label" }),
    ...projectsAndApps(repoURL),
  ];
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  await output(cluster.kubectlWithInput("admin", list, "apply", "-f", "-"));
  await argo.startController(namespaces.argo, namespaces.team);
  await argo.startController(namespaces.legacy);
  await argo.startApplicationSets();
  const revisions = await deployReleases(admin, first).catch(async (cause) => {
    throw new Error(`${await kubectl("get", "applications", "-A", "-o", "wide")}\n${await argo.logs()}`, { cause });
  });
  return { ...admin, repoURL, revisions, logs: argo.logs };
}
