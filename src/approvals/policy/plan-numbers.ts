// Counts the objects, namespaces, deletions and replicas of a plan.
import type { Place } from "../../core/policy/policy.ts";

export interface PlanNumbers {
  readonly objects: number;
  readonly namespaces: number;
  readonly deletions: number;
  /** Over all objects. */
  readonly replicas: { readonly before: number; readonly after: number };
  /** The highest replica count of any one object after the change. */
  readonly maxReplicas: number;
  /** The bound of SQL: Infinity if none holds, and 0 without SQL. */
  readonly rows: number;
}

/** Scopes of reads are not counted. An object whose labels change is two places and one object. */
export function planNumbers(places: readonly Place[]): PlanNumbers {
  const objects = new Map<string, Place>();
  for (const place of places) {
    if (place.name === "") continue;
    objects.set([place.cluster, place.namespace ?? "", place.kind, place.name].join("\n"), place);
  }
  const all = [...objects.values()];
  const inNamespaces = all.filter((place) => place.namespace !== null);
  const sum = (side: "before" | "after") => all.reduce((total, place) => total + (place.replicas?.[side] ?? 0), 0);
  return {
    objects: all.length + all.reduce((max, place) => Math.max(max, place.moreSessions ?? 0), 0),
    namespaces: new Set(inNamespaces.map((place) => `${place.cluster}\n${place.namespace}`)).size,
    deletions: all.filter((place) => place.operation === "delete").length,
    replicas: { before: sum("before"), after: sum("after") },
    maxReplicas: all.reduce((max, place) => Math.max(max, place.replicas?.after ?? 0), 0),
    rows: places.reduce((max, { sql }) => Math.max(max, sql === undefined ? 0 : (sql.rows ?? Infinity)), 0),
  };
}
