// Reads the series of one family with the account's rights, and reports which namespaces were read completely.
import type { Cluster } from "../../../../core/ports/clusters.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import { createLister, type Listed } from "../../../../kubernetes/live/list.ts";
import { type Family, veleroFamily } from "./families.ts";
import type { Series } from "./series.ts";

export interface SeriesListing {
  /** Covers only namespaces that were read completely, because a schedule would look late without its runs. */
  readonly series: readonly Series[];
  readonly isWhole: (namespace: string) => boolean;
  /** Something failed that may work later. Missing rights do not count. */
  readonly needsRetry: boolean;
}

const veleroNamespace = "velero";

export async function readFamily(cluster: Cluster, family: Family, namespace: string | null): Promise<SeriesListing> {
  const found = await readInScope(cluster, family, namespace);
  // An account's role for Velero is usually bound in that namespace alone.
  const isUnread =
    family === veleroFamily && namespace === null && found.series.length === 0 && !found.isWhole(veleroNamespace);
  return isUnread && !found.needsRetry ? readInScope(cluster, family, veleroNamespace) : found;
}

async function readInScope(cluster: Cluster, family: Family, scope: string | null): Promise<SeriesListing> {
  let needsRetry = false;
  const list: Cluster["list"] = async (query) => {
    // Every channel reads the same objects of Velero, at the same moment.
    const page = await (family === veleroFamily ? cluster.shared : cluster).list(query);
    needsRetry ||= isRefusal(page) && page.code !== "cluster-forbids" && page.code !== "not-linked";
    return page;
  };
  const lister = await createLister({ ...cluster, list }, scope);
  if (isRefusal(lister)) return { series: [], isWhole: () => false, needsRetry: true };
  const lists: Listed[] = [];
  const all = await family.read(async (resource) => {
    const listed = await lister(resource);
    lists.push(listed);
    return listed;
  });
  const isWhole = (namespace: string): boolean =>
    (scope ?? namespace) === namespace && lists.every(({ whole }) => whole.includes(null) || whole.includes(namespace));
  return { series: all.filter(({ source }) => isWhole(source.ref.namespace ?? "")), isWhole, needsRetry };
}
