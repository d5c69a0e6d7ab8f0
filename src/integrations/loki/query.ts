// Builds the LogQL query for a log search. Source: grafana.com/docs/loki/latest/query/log_queries.
import { valuesPattern } from "../../core/config/cluster-scope.ts";
import type { LogSearchQuery } from "../../core/ports/log-search.ts";
import type { Fields } from "../system/log-fields.ts";
import { levelKeywords } from "../system/log-search.ts";

/** Quoted, a text cannot be read as syntax. */
const quoted = (text: string): string => JSON.stringify(text.toWellFormed());

/** Typed text becomes one escaped, case-insensitive pattern, applied after the streams are selected. */
export function queryOf({ text, level, namespace, cluster, pods }: LogSearchQuery, fields: Fields): string {
  const streams = [
    // LogQL needs at least one matcher that does not match the empty string.
    `${fields.namespace}${namespace === null ? '=~".+"' : `=${quoted(namespace)}`}`,
    ...(cluster === null ? [] : [`${cluster.label}=~${quoted(valuesPattern(cluster.values))}`]),
    ...(pods === null ? [] : [`${fields.pod}=~${quoted(pods)}`]),
  ];
  const words = level === null ? "" : levelKeywords(level).join("|");
  const leveled = fields.level === null ? `|~ ${quoted(`\\b(${words})\\b`)}` : `| ${fields.level}=~${quoted(words)}`;
  return [
    `{${streams.join(",")}}`,
    ...(text.trim() === "" ? [] : [`|~ ${quoted(`(?i)${literal(text.trim())}`)}`]),
    ...(words === "" ? [] : [leveled]),
  ].join(" ");
}

/** For RE2. */
const literal = (text: string): string => text.replaceAll(/[\\.+*?()|[\]{}^$]/g, "\\$&");
