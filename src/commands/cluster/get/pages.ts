// Reads one kind page by page. For somebody who may not list it in the whole cluster, it joins the namespaces where they may.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cluster, KubeTable, TableQuery } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../../core/refusal.ts";

export interface Page extends KubeTable {
  /** Set if the listing covers only these namespaces. */
  readonly onlyIn?: readonly string[];
}

export interface PageQuery extends TableQuery {
  /** `objects`: the rows have no cells. */
  readonly form: "table" | "objects";
}

/** Each namespace costs one call. */
export const maxNamespaces = 100;
const maxCalls = 8;

/** The caller must stop at a refusal: a listing that silently lacks a namespace would pass for a complete one. */
export async function* readPages(cluster: Cluster, query: PageQuery): AsyncGenerator<Page | Refusal> {
  const first = await readPage(cluster, query);
  if (!isRefusal(first) || first.code !== "cluster-forbids" || query.namespace !== null)
    return yield* pagesFrom(cluster, query, first);
  const onlyIn = await findNamespaces(cluster, query, first);
  if (isRefusal(onlyIn)) return yield onlyIn;
  for (let at = 0; at < onlyIn.length; at += maxCalls) {
    const queries = onlyIn.slice(at, at + maxCalls).map((namespace) => ({ ...query, namespace }));
    const lists = await mapConcurrently(queries, maxCalls, async (one) =>
      pagesFrom(cluster, one, await readPage(cluster, one)),
    );
    for (const pages of lists) for await (const page of pages) yield isRefusal(page) ? page : { ...page, onlyIn };
  }
}

async function* pagesFrom(cluster: Cluster, query: PageQuery, first: Page | Refusal): AsyncGenerator<Page | Refusal> {
  let page = first;
  yield page;
  while (!isRefusal(page) && page.next !== undefined) {
    page = await readPage(cluster, { ...query, from: page.next });
    yield page;
  }
}

async function findNamespaces(cluster: Cluster, { kind }: PageQuery, forbidden: Refusal) {
  const permitted = await cluster.namespacesToList(kind);
  if (isRefusal(permitted)) return permitted.code === forbidden.code ? forbidden : permitted;
  const names = permitted.filter((name) => name !== null).toSorted();
  if (names.length <= maxNamespaces) return names.length === 0 ? forbidden : names;
  return withFixes(
    [{ namespace: "NAMESPACE" }],
    refuse(
      "missing-argument",
      `You may list ${kind.resource} in ${names.length} namespaces of ${cluster.info.name}, and the bot reads at most ${maxNamespaces} one by one.`,
      "Add the namespace: -n NAMESPACE",
    ),
  );
}

async function readPage(cluster: Cluster, query: PageQuery): Promise<Page | Refusal> {
  if (query.form === "table") return cluster.table(query);
  const { kind, namespace, name, labelSelector, fieldSelector } = query;
  // One object needs only the right to get it.
  if (name !== undefined && (namespace !== null || !kind.namespaced) && !labelSelector && !fieldSelector) {
    const object = await cluster.read({ cluster: cluster.info.name, kind, namespace, name, forDisplay: true });
    return isRefusal(object) ? object : { columns: [], rows: object === null ? [] : [toRow(object)], remaining: 0 };
  }
  const fields = [fieldSelector, name && `metadata.name=${name}`].filter((part) => part).join(",");
  const list = await cluster.list({ ...query, ...(fields && { fieldSelector: fields }) });
  if (isRefusal(list)) return list;
  const { items, ...rest } = list;
  return { ...rest, columns: [], rows: items.map(toRow) };
}

const toRow = (object: KubeObject): Page["rows"][number] => ({
  namespace: textAt(object, "metadata", "namespace") || null,
  name: textAt(object, "metadata", "name"),
  cells: [],
  object,
});
