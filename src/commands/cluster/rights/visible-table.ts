// Reads a kind's table. For somebody who may not list it in the whole cluster, it joins the namespaces where they may.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import type { Cluster, KubeTable } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../../core/refusal.ts";

export interface VisibleTable extends KubeTable {
  /** Set if the table covers only these namespaces. */
  readonly onlyIn?: readonly string[];
}

/** Each namespace costs one call. */
export const maxNamespaces = 100;
const maxCalls = 8;

export async function readTable(
  cluster: Cluster,
  query: Parameters<Cluster["table"]>[0],
): Promise<VisibleTable | Refusal> {
  const whole = await cluster.table(query);
  if (!isRefusal(whole) || whole.code !== "cluster-forbids" || query.namespace !== null) return whole;
  const permitted = await cluster.namespacesToList(query.kind);
  if (isRefusal(permitted)) return permitted.code === whole.code ? whole : permitted;
  const onlyIn = permitted.filter((name) => name !== null).toSorted();
  if (onlyIn.length === 0) return whole;
  if (onlyIn.length > maxNamespaces)
    return withFixes(
      [{ namespace: "NAMESPACE" }],
      refuse(
        "missing-argument",
        `You may list ${query.kind.resource} in ${onlyIn.length} namespaces of ${cluster.info.name}, and the bot reads at most ${maxNamespaces} one by one.`,
        "Add the namespace: -n NAMESPACE",
      ),
    );
  const answers = await mapConcurrently(onlyIn, maxCalls, (namespace) => cluster.table({ ...query, namespace }));
  // A table that silently lacks a namespace would pass for a complete one.
  return (
    answers.find(isRefusal) ?? {
      ...joinTables(
        answers.flatMap((one) => (isRefusal(one) ? [] : one)),
        query.limit,
      ),
      onlyIn,
    }
  );
}

function joinTables(tables: readonly KubeTable[], limit: number): KubeTable {
  const rows = tables.flatMap((table) => table.rows);
  return {
    columns: tables.find((table) => table.rows.length > 0)?.columns ?? [],
    rows: rows.slice(0, limit),
    remaining: tables.reduce((sum, { remaining }) => sum + remaining, Math.max(0, rows.length - limit)),
  };
}
