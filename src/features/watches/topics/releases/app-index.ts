// Finds the apps whose sync may be a release in a watched namespace. Each change of an app is read once for all channels.

import { at, type JsonObject, listAt, mapAt, textAt } from "../../../../core/json/json.ts";
import { appResources } from "../../../../core/kube/gitops-app.ts";
import type { Cluster, Clusters } from "../../../../core/ports/clusters.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import { deployedBy } from "../../../../kubernetes/gitops/deployed.ts";
import { targetCluster } from "../../../../kubernetes/gitops/inventory.ts";
import { argoResource, otherHubs } from "../../../../kubernetes/live/hubs.ts";
import { createLister } from "../../../../kubernetes/live/list.ts";
import type { Change } from "../../topic.ts";
import { parseAppSync } from "./app-syncs.ts";
import type { ChangeCheck } from "./change-check.ts";
import type { Subject } from "./release.ts";

/** Read with the bot's rights, so it is used only to choose which apps to read as the account. */
export interface AppHint {
  readonly subject: Subject;
  readonly syncId: string;
  readonly startedAt: number;
  /** The namespaces that the app deploys to, followed by its own unless it is in a hub. */
  readonly namespaces: readonly string[];
}

/** Long enough for all channels to be checked after one change. */
const keptMs = 10_000;

export class AppIndex {
  readonly #reads = new Map<string, { readonly at: number; readonly apps: Promise<readonly SyncedApp[]> }>();
  readonly #syncing = new Set<string>();

  /** Argo CD rewrites every app's status every few minutes. Only a sync sets `operation`, which managedFields show. */
  isRelevant({ resource, namespace, name, isRemoved }: Change, object: JsonObject, cluster: string): boolean {
    const key = `${cluster} ${resource} ${namespace}/${name}`;
    const writes = listAt(object, "metadata", "managedFields");
    const isSyncing = !isRemoved && writes.some((write) => at(write, "fieldsV1", "f:operation") !== undefined);
    const wasSyncing = this.#syncing.delete(key);
    if (isSyncing) this.#syncing.add(key);
    if (resource.endsWith(".argoproj.io") && writes.length > 0 && !isSyncing && !wasSyncing && !isRemoved) return false;
    this.#reads.delete(key);
    this.#reads.delete(`${cluster} ${resource}`);
    return true;
  }

  async changed(changeCheck: ChangeCheck): Promise<readonly AppHint[]> {
    const { deps, cluster, changed, now } = changeCheck;
    for (const [key, read] of this.#reads) if (now - read.at > keptMs) this.#reads.delete(key);
    const watched = cluster.info.name;
    const everything = (): readonly Target[] => [
      ...appResources.map((resource) => ({ resource })),
      ...otherHubs(deps.clusters, watched).map(({ info }) => ({ resource: argoResource, hub: info.name })),
    ];
    const targets: readonly Target[] =
      changed === null ? everything() : changed.filter(({ resource }) => appResources.includes(resource));
    const hints: AppHint[] = [];
    for (const target of targets) {
      const { resource, hub, name, namespace } = target;
      const home = deps.clusters.get(hub ?? watched);
      // The cluster's own releases are posted while its hub is down.
      if (home === null || (hub !== undefined && home.isSilent?.())) continue;
      const key = `${home.info.name} ${resource}${name === undefined ? "" : ` ${namespace}/${name}`}`;
      const read = this.#reads.get(key) ?? { at: now, apps: readSyncedApps(deps.clusters, home, target) };
      this.#reads.set(key, read);
      const apps = await (hub === undefined ? read.apps : read.apps.catch(() => []));
      hints.push(...apps.flatMap((app) => toHint(app, watched, hub)));
    }
    return hints;
  }
}

/** One app, or all of a resource. */
type Target = Pick<Change, "resource" | "hub"> & Partial<Pick<Change, "namespace" | "name">>;

/** `namespaces` are in the cluster `deploysTo`, which is "" if it is unknown. */
type SyncedApp = AppHint & { readonly deploysTo: string };

function toHint({ deploysTo, ...hint }: SyncedApp, watched: string, hub: string | undefined): readonly AppHint[] {
  const deployed = deploysTo === watched ? hint.namespaces : [];
  if (hub === undefined) return [{ ...hint, namespaces: [...deployed, hint.subject.namespace] }];
  return deployed.length === 0 ? [] : [{ ...hint, subject: { ...hint.subject, hub } }];
}

async function readSyncedApps(clusters: Clusters, home: Cluster, target: Target): Promise<readonly SyncedApp[]> {
  const keep = (app: JsonObject): JsonObject => {
    const sync = parseAppSync(app);
    if (sync?.isNews !== true) return {};
    const namespaces = deployedBy(app, "anything").flatMap(({ namespace }) => namespace ?? []);
    const deploysTo = targetCluster(clusters.all(), home.info.name, app) ?? "";
    return { syncId: sync.id, startedAt: sync.startedAt, namespaces, deploysTo };
  };
  const list = await createLister(home, target.namespace ?? null, { maxPages: 20, keep });
  if (isRefusal(list)) throw new Error(list.message);
  const { resource, name } = target;
  const { items } = await list(resource, name === undefined ? {} : { fieldSelector: `metadata.name=${name}` });
  return items.flatMap(({ ref, object }) => {
    const subject = { kind: ref.kind.kind, namespace: ref.namespace ?? "", name: ref.name };
    const [namespaces, deploysTo] = [listAt(object, "namespaces").map(String), textAt(object, "deploysTo")];
    const { syncId, startedAt } = mapAt(object);
    return typeof syncId === "string" ? [{ subject, syncId, startedAt: Number(startedAt), namespaces, deploysTo }] : [];
  });
}
