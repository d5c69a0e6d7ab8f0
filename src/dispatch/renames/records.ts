// Lists what is stored under a cluster's name, and moves it to a new name. Features add theirs by a hook.
import { changeView } from "../../changes/view.ts";
import type { Json } from "../../core/json/json.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { StoredFreeze } from "../../core/records/freezes.ts";
import type { Rename } from "../../core/records/known-clusters.ts";
import type { Plan } from "../../core/records/plan.ts";
import { openStates } from "../../core/records/request-states.ts";
import { readStoredFreezes, renamedScope } from "../../core/records/stored-freezes.ts";
import type { Deps } from "../deps.ts";
import type { ClusterRecord } from "../feature.ts";
import { endEarly } from "../temporary/record.ts";

const maxRequests = 1_000;

/** The result excludes freezes. */
export async function listClusterRecords(deps: Deps, cluster: string): Promise<readonly ClusterRecord[]> {
  const records: ClusterRecord[] = [];
  for (const { id, object, outcome } of await deps.store.temporaryChanges.all())
    if (object.cluster === cluster && outcome === null)
      records.push({ what: `the undo of ${id}`, onRename: "clean-up" });
  for (const feature of deps.features) records.push(...((await feature.clusterRecords?.list(deps, cluster)) ?? []));
  for (const { id, plan } of await deps.store.requests.list({ states: openStates, limit: maxRequests }))
    if (changesCluster(plan, cluster)) records.push({ what: `request ${id}`, onRename: "ends" });
  const checks = { kinds: ["after-change"], by: Number.MAX_SAFE_INTEGER, limit: maxRequests } as const;
  for (const id of new Set((await deps.store.jobs.listDue(checks)).map(({ request }) => request))) {
    const change = await deps.store.requests.get(id);
    if (change?.autoUndo?.state === "armed" && changesCluster(change.plan, cluster))
      records.push({ what: `the automatic undo of ${id}`, onRename: "ends" });
  }
  return records;
}

/** A plan's digest covers the cluster's name, so its approvals are not valid under another name. */
export function changesCluster({ changes }: Plan, cluster: string): boolean {
  const where = { environmentOf: () => "", clustersOf: () => [] };
  return changes.some((change) =>
    changeView(change)
      .places(where)
      .some((place) => place.cluster === cluster),
  );
}

export async function renameRecords(deps: Deps, tx: Tx, rename: Rename): Promise<void> {
  await renameFreezes(tx, rename);
  for (const stored of await tx.temporaryChanges.all()) {
    const cluster = rename(stored.object.cluster);
    if (cluster === stored.object.cluster) continue;
    const moved = { ...stored, object: { ...stored.object, cluster } };
    await tx.temporaryChanges.put(moved);
    // Rules and freezes are asked about a canary's further steps by its plan, which has the old name.
    if (moved.canary !== undefined) await endEarly(deps, tx, moved, "Its cluster was renamed.");
  }
  for (const feature of deps.features) await feature.clusterRecords?.rename?.(deps, tx, rename);
}

/** An unreadable list of freezes is left as it is. While it is unreadable, every change is refused. */
async function renameFreezes({ settings }: Tx, rename: Rename): Promise<void> {
  const moved = readStoredFreezes(await settings.get("freezes"))?.map(
    ({ window, ...freeze }): StoredFreeze => ({
      ...freeze,
      scope: renamedScope(freeze.scope, rename),
      ...(window && { window: { ...window, scope: renamedScope(window.scope, rename) } }),
    }),
  );
  if (moved !== undefined && moved.length > 0) await settings.set("freezes", moved as unknown as Json);
}
