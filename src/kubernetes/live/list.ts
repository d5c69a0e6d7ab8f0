// Lists all objects of a kind that the person may list, and reports what could not be read.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { type Gaps, joinGaps } from "../../core/gaps.ts";
import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Cluster, ListQuery } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Live } from "./live.ts";

export interface Listed extends Gaps {
  readonly items: readonly Live[];
  /** The namespaces that were read completely. A null entry means all namespaces. */
  readonly whole: readonly (string | null)[];
}

/** Lists by `resource.group`. A kind that is not installed gives no items and no gaps. */
export type Lister = (
  resource: string,
  only?: ListFilter & { readonly namespaces?: readonly (string | null)[] },
) => Promise<Listed>;

export type ListFilter = Partial<Pick<Query, "labelSelector" | "fieldSelector" | "outline" | "keep">>;

interface ListLimits {
  readonly maxPages: number;
  /** Reduces each object to the part that is held in memory. */
  readonly keep: (object: KubeObject) => KubeObject;
}

type Query = ListQuery & ListLimits;

const limit = 500;
const defaultLimits: ListLimits = { maxPages: 10, keep: (object) => object };
/** If the person may not list a kind cluster-wide, each namespace costs one call. */
const maxNamespaces = 30;
const maxCalls = 4;

export function isFullyListed({ ref }: Live, ...lists: readonly Listed[]): boolean {
  return lists.every(({ whole }) => whole.includes(null) || whole.includes(ref.namespace));
}

export async function createLister(
  cluster: Cluster,
  scope: string | null,
  limits = defaultLimits,
): Promise<Lister | Refusal> {
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return kinds;
  return async (resource, { namespaces = [scope], ...selector } = {}) => {
    const kind = kinds.find((item) => `${item.resource}.${item.group}` === resource);
    if (kind === undefined) return { items: [], gaps: [], whole: [null] };
    return listEach(cluster, { kind, limit, ...limits, ...selector }, namespaces);
  };
}

async function listEach(
  cluster: Cluster,
  query: Omit<Query, "namespace">,
  namespaces: readonly (string | null)[],
): Promise<Listed> {
  const lists = await mapConcurrently(namespaces, maxCalls, (namespace) => listPages(cluster, { ...query, namespace }));
  return {
    items: lists.flatMap(({ items }) => items),
    ...joinGaps(lists),
    whole: lists.flatMap(({ whole }) => whole),
  };
}

/** Unlike a lister, it returns the cluster's refusal, and tries no single namespaces after one. */
export async function readPages(cluster: Cluster, query: Query): Promise<Listed | Refusal> {
  const items: Live[] = [];
  const { maxPages, keep, ...first } = query;
  let next = first;
  for (let count = 0; count < maxPages; count++) {
    const page = await cluster.list(next);
    if (isRefusal(page)) return page;
    for (const object of page.items) {
      const field = (name: string) => textAt(object, "metadata", name);
      const names = { namespace: field("namespace") || null, name: field("name"), uid: field("uid") };
      items.push({ object: keep(object), ref: { cluster: cluster.info.name, kind: query.kind, ...names } });
    }
    if (page.next === undefined) return { items, gaps: [], whole: [query.namespace] };
    next = { ...first, from: page.next };
  }
  return { items, gaps: [`${describeListing(cluster, query)}: only the first ${items.length} were read.`], whole: [] };
}

async function listPages(cluster: Cluster, query: Query): Promise<Listed> {
  const listed = await readPages(cluster, query);
  if (!isRefusal(listed)) return listed;
  const { code, message, hint } = listed;
  const listing = describeListing(cluster, query);
  const emptyResult = {
    items: [],
    whole: [],
    gaps: [code === "not-linked" ? `${message} ${hint}` : `${listing}: ${message}`],
  };
  if (code !== "cluster-forbids" || query.namespace !== null || !query.kind.namespaced) return emptyResult;
  const names = await cluster.namespaces();
  if (isRefusal(names)) return emptyResult;
  const partial = await listEach(cluster, query, names.slice(0, maxNamespaces));
  if (partial.whole.length === 0) return emptyResult;
  const gaps = [`${listing} outside ${partial.whole.join(", ")}: you may not list them in all namespaces.`];
  return { ...partial, gaps, usualGaps: gaps };
}

function describeListing({ info }: Cluster, { kind, namespace }: ListQuery): string {
  return `${kind.resource}${kind.group && `.${kind.group}`}${namespace === null ? "" : ` in ${namespace}`} on ${info.name}`;
}
