// Builds the LogsQL query for a log search. Source: docs.victoriametrics.com/victorialogs/logsql.
import type { LogLevel, LogSearchQuery } from "../../core/ports/log-search.ts";
import type { Fields } from "../system/log-fields.ts";
import { levelPattern, levelValues, lowerLevelValues } from "../system/log-levels.ts";
import { literalPattern } from "../system/log-search.ts";

/** Quoted, a text cannot be read as syntax. The server refuses half a character. */
const quoted = (text: string): string => JSON.stringify(text.toWellFormed());

/**
 * Typed text becomes one escaped pattern: a phrase would match whole words only. The namespace is not part of the
 * query; see `scopeFilters`.
 */
export function filterOf({ text, level, pods }: LogSearchQuery, fields: Fields): string {
  const { namespace, earlier } = fields;
  const filters = [
    ...(earlier === null ? [] : [`${quoted(namespace)}:*`, ...earlier.map((field) => `${quoted(field)}:""`)]),
    ...(text.trim() === "" ? [] : [`_msg:~${quoted(`(?i)${literalPattern(text.trim())}`)}`]),
    ...(pods === null ? [] : [`${quoted(fields.pod)}:~${quoted(`^(${pods})$`)}`]),
    ...(level === null ? [] : [levelFilter(level, fields.levels)]),
  ];
  return filters.length === 0 ? "*" : filters.join(" ");
}

function levelFilter(level: LogLevel, fields: readonly string[]): string {
  const among = (values: readonly string[]) => fields.map((field) => `${quoted(field)}:in(${values.map(quoted)})`);
  const byText = [...among(lowerLevelValues(level)).map((one) => `not ${one}`), `_msg:~${quoted(levelPattern(level))}`];
  return `(${[...among(levelValues(level)), byText.join(" ")].join(" or ")})`;
}

/** The server adds this to whatever the query is. */
export function scopeFilters({ namespace, cluster }: LogSearchQuery, fields: Fields): Readonly<Record<string, string>> {
  const filters = {
    ...(namespace === null ? {} : { [fields.namespace]: namespace }),
    ...(cluster === null ? {} : { [cluster.label]: cluster.values }),
  };
  return Object.keys(filters).length === 0 ? {} : { extra_filters: JSON.stringify(filters) };
}
