// Checks a log system's results against the namespace, cluster and pods that were requested.
import type { LogLine, LogSearchQuery } from "../../core/ports/log-search.ts";
import type { Fields } from "./log-fields.ts";

/** Where a line came from, as the server reports it; "" if it does not. Never copied from the query. */
export interface Origin {
  readonly namespace: string;
  /** The value of the cluster label. */
  readonly cluster: string;
}

/** `read` gives a field of a line or of a group of lines. */
export function readOrigin(read: (field: string) => string, { namespace, cluster }: Fields): Origin {
  return { namespace: read(namespace), cluster: cluster === null ? "" : read(cluster) };
}

/** The fields to group counts and patterns by, so that each group can be checked. */
export function originFields({ namespace }: LogSearchQuery, fields: Fields): readonly string[] {
  return [...(namespace === null ? [] : [fields.namespace]), ...(fields.cluster === null ? [] : [fields.cluster])];
}

export function isSoughtOrigin({ namespace, cluster }: LogSearchQuery, origin: Origin): boolean {
  return (namespace ?? origin.namespace) === origin.namespace && (cluster?.values.includes(origin.cluster) ?? true);
}

export function soughtLines(query: LogSearchQuery, lines: readonly (LogLine & Origin)[]): readonly LogLine[] {
  // The bot writes this pattern itself.
  const pods = query.pods === null ? null : new RegExp(`^(?:${query.pods})$`);
  return lines.filter((line) => isSoughtOrigin(query, line) && (pods?.test(line.pod) ?? true));
}

/** Gives no number, because that would count another namespace's lines. */
export function leftOutWarning(title: string, { namespace, cluster }: LogSearchQuery): string {
  const place = namespace === null ? "cluster" : `namespace${cluster === null ? "" : ", cluster"} or workload`;
  return `Some lines were left out: ${title} sent lines of another ${place}, or lines that name none.`;
}
