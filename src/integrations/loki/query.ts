// What is sought, in LogQL. Source: grafana.com/docs/loki/latest/query/log_queries.
import { valuesPattern } from "../../core/config/cluster-scope.ts";
import type { Sought } from "../../core/ports/log-search.ts";
import type { Fields } from "../system/log-fields.ts";
import { levelWords } from "../system/log-search.ts";

/** In quotes a text is nothing but text. */
const quoted = (text: string): string => JSON.stringify(text.toWellFormed());

/** What people wrote stands in one pattern that means itself, in any case; the streams are chosen before it. */
export function queryOf({ text, level, namespace, cluster, pods }: Sought, fields: Fields): string {
  const streams = [
    // At least one choice is needed, and what it matches may not be empty.
    `${fields.namespace}${namespace === null ? '=~".+"' : `=${quoted(namespace)}`}`,
    ...(cluster === null ? [] : [`${cluster.label}=~${quoted(valuesPattern(cluster.values))}`]),
    ...(pods === null ? [] : [`${fields.pod}=~${quoted(pods)}`]),
  ];
  const words = level === null ? "" : levelWords(level).join("|");
  const leveled = fields.level === null ? `|~ ${quoted(`\\b(${words})\\b`)}` : `| ${fields.level}=~${quoted(words)}`;
  return [
    `{${streams.join(",")}}`,
    ...(text.trim() === "" ? [] : [`|~ ${quoted(`(?i)${literal(text.trim())}`)}`]),
    ...(words === "" ? [] : [leveled]),
  ].join(" ");
}

/** For RE2. */
const literal = (text: string): string => text.replaceAll(/[\\.+*?()|[\]{}^$]/g, "\\$&");
