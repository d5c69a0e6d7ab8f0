// Builds the LogQL query for a log search. Source: grafana.com/docs/loki/latest/query/log_queries.
import { valuesPattern } from "../../core/config/cluster-scope.ts";
import type { LogLevel, LogSearchQuery } from "../../core/ports/log-search.ts";
import type { Fields } from "../system/log-fields.ts";
import { levelPattern, levelValues, lowerLevelValues } from "../system/log-levels.ts";
import { literalPattern } from "../system/log-search.ts";

/** Quoted, a text cannot be read as syntax. */
const quoted = (text: string): string => JSON.stringify(text.toWellFormed());

/** Typed text becomes one escaped, case-insensitive pattern, applied after the streams are selected. */
export function queryOf({ text, level, namespace, cluster, pods }: LogSearchQuery, fields: Fields): string {
  const streams = [
    // LogQL needs at least one matcher that does not match the empty string.
    `${fields.namespace}${namespace === null ? '=~".+"' : `=${quoted(namespace)}`}`,
    ...(fields.earlier ?? []).map((label) => `${label}=""`),
    ...(cluster === null ? [] : [`${cluster.label}=~${quoted(valuesPattern(cluster.values))}`]),
    ...(pods === null ? [] : [`${fields.pod}=~${quoted(pods)}`]),
  ];
  return [
    `{${streams.join(",")}}`,
    ...(text.trim() === "" ? [] : [`|~ ${quoted(`(?i)${literalPattern(text.trim())}`)}`]),
    ...(level === null ? [] : [levelStages(level, fields.levels)]),
  ].join(" ");
}

/** A line filter can't be an alternative to a label filter, so the level in the text becomes a label first. */
function levelStages(level: LogLevel, labels: readonly string[]): string {
  if (labels.length === 0) return `|~ ${quoted(levelPattern(level))}`;
  const byLabel = labels.map((label) => `${label}=~${quoted(levelValues(level).join("|"))}`);
  const notLower = labels.map((label) => `${label}!~${quoted(lowerLevelValues(level).join("|"))}`);
  const byText = `(${['level_in_text!=""', ...notLower].join(" and ")})`;
  return `| regexp ${quoted(`(?P<level_in_text>${levelPattern(level)})`)} | ${[...byLabel, byText].join(" or ")}`;
}
