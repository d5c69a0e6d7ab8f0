// Finds the Namespaces that a sync may prune. The bot does not read the source, so any that an app lists may be gone from it.

import { type KubeObject, resourceName } from "../../core/kube/kube.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { isRefusal } from "../../core/refusal.ts";
import { escapesPruning, prunes } from "../gitops/cascade.ts";
import { childAppNames } from "../gitops/deployed.ts";
import { inventory, kindWord } from "../gitops/inventory.ts";
import { asksController, startsPruningSync, startsSync } from "../gitops/sync-start.ts";
import {
  contentsOf,
  deployingResources,
  listSourceUsers,
  readDestination,
  readListed,
  sourceResources,
} from "./apps.ts";
import type { Affected, Found, Reader } from "./reader.ts";

interface SyncedApp {
  readonly cluster: string;
  /** With its status. */
  readonly object: KubeObject;
  readonly isPruning: boolean;
}

/** For any write. Empty, without a call, unless it makes an app sync or a Flux source fetch. */
export async function findPrunedBy(reader: Reader, change: PreviewedChange): Promise<readonly Affected[]> {
  const { object, operation, after } = change;
  if (operation !== "update" || after === null) return [];

  const { cluster } = object;
  if (sourceResources.includes(resourceName(object)) && asksController(change))
    return findPrunable(reader, toSyncedApps((await listSourceUsers(reader, cluster, [after])).fed));
  if (!deployingResources.includes(resourceName(object)) || !startsSync(change)) return [];

  // A plan has no status. An app that can't be read counts as deploying anywhere already.
  const live = await reader.clusters.get(cluster)?.read(object);
  if (live === undefined || live === null || isRefusal(live)) return [];
  return findPrunable(reader, [{ cluster, object: live, isPruning: startsPruningSync(change) }]);
}

function toSyncedApps(found: readonly Found[]): readonly SyncedApp[] {
  return found.flatMap(({ cluster, live }) =>
    live === undefined ? [] : { cluster, object: live.object, isPruning: prunes(live.object) },
  );
}

/** Each such Namespace with all that is in it, also those of the apps below, whose source the sync may change. */
async function findPrunable(reader: Reader, apps: readonly SyncedApp[]): Promise<readonly Affected[]> {
  const namespaces: Found[] = [];
  const queue = [...apps];
  const seen = new Set(apps.map(({ object }) => object));

  // The queue grows while it is read. The reader gives the same object each time, which ends a cycle.
  for (const app of queue) {
    const { own = [], children = [] } = Object.groupBy(await readContainers(reader, app), (found) =>
      isNamespace(found) ? "own" : "children",
    );
    namespaces.push(...own.filter(({ live }) => !escapesPruning(app.object, live?.object ?? {})));

    for (const child of toSyncedApps(children).filter(({ object }) => !seen.has(object))) {
      seen.add(child.object);
      queue.push(child);
    }
  }
  return namespaces.flatMap((found): readonly Affected[] => [{ ...found, effect: "touch" }, contentsOf(found)]);
}

const isNamespace = ({ kind }: Found): boolean => kind !== null && resourceName({ kind }) === "namespaces";

/** Its child apps, and its Namespaces if it prunes. An app with neither costs no call. */
async function readContainers(reader: Reader, { cluster, object, isPruning }: SyncedApp): Promise<readonly Found[]> {
  const childKinds = new Set(childAppNames(object).map(({ kind, group }) => kindWord(kind, group)));
  const listed = inventory(object).filter(({ kind }) => childKinds.has(kind) || (isPruning && kind === "namespace"));
  if (listed.length === 0) return [];

  return readListed(reader, (await readDestination(reader, object, cluster)).cluster, listed);
}
