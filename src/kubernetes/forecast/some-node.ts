// Finds out whether some node passes a test after the plan, and lists all nodes only if none of the first few does.

import { getOrCompute, memoizeWeak } from "../../core/async/memoize.ts";
import { resourceName } from "../../core/kube/kube.ts";
import { isRefusal } from "../../core/refusal.ts";
import { readPages } from "../live/list.ts";
import type { Known } from "./finding.ts";
import type { Listing, Surroundings } from "./surroundings.ts";

/** Most pods fit on most nodes, and a list of all is megabytes in a large cluster. */
const firstPage = { limit: 20, maxPages: 1 };

/** The question comes once for each pod that loses its node. */
const listsOf = memoizeWeak((_around: Surroundings) => ({
  first: new Map<string, Promise<readonly Known[]>>(),
  all: new Map<string, Promise<Listing>>(),
}));

/** null if the nodes can't be listed. */
export async function someNode(
  around: Surroundings,
  cluster: string,
  passes: (node: Known) => boolean,
): Promise<boolean | null> {
  const { first, all } = listsOf(around);
  const firstNodes = await getOrCompute(first, cluster, () => listFirstNodes(around, cluster));
  if (firstNodes.some(passes)) return true;

  const { items, gaps } = await getOrCompute(all, cluster, () => around.next({ cluster, namespace: null }, ["nodes"]));
  return gaps.length > 0 ? null : items.some(passes);
}

/** Only those that the plan leaves as they are. Empty if the requester may not list them. */
async function listFirstNodes(around: Surroundings, name: string): Promise<readonly Known[]> {
  const cluster = around.reader.clusters.get(name);
  const kind = (await around.reader.kinds(name))?.find((one) => resourceName({ kind: one }) === "nodes");
  if (cluster === null || kind === undefined) return [];

  const listed = await readPages(cluster, { kind, namespace: null, ...firstPage, keep: (node) => node });
  if (isRefusal(listed)) return [];
  return listed.items.map((live) => ({ ...live.ref, live })).filter((node) => around.writeOf(node) === undefined);
}
