// Finds the apps whose sync may be a release in a watched namespace. Each change of an app is read once for all channels.
import { at, type JsonObject, listAt, mapAt } from "../../../../core/json/json.ts";
import { appResources } from "../../../../core/kube/gitops-app.ts";
import type { Cluster } from "../../../../core/ports/clusters.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import { deployedBy } from "../../../../kubernetes/gitops/deployed.ts";
import { isRemote } from "../../../../kubernetes/gitops/inventory.ts";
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
  /** The namespaces that the app deploys to, followed by its own. */
  readonly namespaces: readonly string[];
}

/** Long enough for all channels to be checked after one change. */
const keptMs = 10_000;

export class AppIndex {
  readonly #reads = new Map<string, { readonly at: number; readonly hints: Promise<readonly AppHint[]> }>();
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

  async changed({ deps, cluster, changed, now }: ChangeCheck): Promise<readonly AppHint[]> {
    for (const [key, read] of this.#reads) if (now - read.at > keptMs) this.#reads.delete(key);
    const botCluster = deps.clusters.get(cluster.info.name);
    if (botCluster === null) return [];
    const targets =
      changed === null
        ? appResources.map((resource) => ({ resource, app: null }))
        : changed
            .filter((change) => appResources.includes(change.resource))
            .map((app) => ({ resource: app.resource, app }));
    const hints: AppHint[] = [];
    for (const { resource, app } of targets) {
      const key = `${cluster.info.name} ${resource}${app === null ? "" : ` ${app.namespace}/${app.name}`}`;
      const read = this.#reads.get(key) ?? { at: now, hints: readHints(botCluster, resource, app) };
      this.#reads.set(key, read);
      hints.push(...(await read.hints));
    }
    return hints;
  }
}

async function readHints(cluster: Cluster, resource: string, app: Change | null): Promise<readonly AppHint[]> {
  const list = await createLister(cluster, app?.namespace ?? null, { maxPages: 20, keep: appHint });
  if (isRefusal(list)) throw new Error(list.message);
  const { items } = await list(resource, app === null ? {} : { fieldSelector: `metadata.name=${app.name}` });
  return items.flatMap(({ ref, object }) => {
    const subject = { kind: ref.kind.kind, namespace: ref.namespace ?? "", name: ref.name };
    const namespaces = [...listAt(object, "namespaces").map(String), subject.namespace];
    const { syncId, startedAt } = mapAt(object);
    return typeof syncId === "string" ? [{ subject, syncId, startedAt: Number(startedAt), namespaces }] : [];
  });
}

function appHint(app: JsonObject): JsonObject {
  const sync = parseAppSync(app);
  if (sync?.isNews !== true) return {};
  const deployed = isRemote(app) ? [] : deployedBy(app, "anything");
  const namespaces = deployed.flatMap(({ namespace }) => namespace ?? []);
  return { syncId: sync.id, startedAt: sync.startedAt, namespaces };
}
