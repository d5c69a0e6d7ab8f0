// Builds the LogsQL query for a log search. Source: docs.victoriametrics.com/victorialogs/logsql.
import type { LogSearchQuery } from "../../core/ports/log-search.ts";
import type { Fields } from "../system/log-fields.ts";
import { levelKeywords } from "../system/log-search.ts";

/** Quoted, a text cannot be read as syntax. The server refuses half a character. */
const quoted = (text: string): string => JSON.stringify(text.toWellFormed());

/** Typed text becomes one phrase. The namespace is not part of the query; see `scopeFilters`. */
export function filterOf({ text, level, pods }: LogSearchQuery, fields: Fields): string {
  const words = level === null ? [] : levelKeywords(level).map(quoted);
  const filters = [
    ...(text.trim() === "" ? [] : [`_msg:i(${quoted(text.trim())})`]),
    ...(pods === null ? [] : [`${quoted(fields.pod)}:~${quoted(`^(${pods})$`)}`]),
    ...(words.length === 0 ? [] : [fields.level === null ? inText(words) : `${quoted(fields.level)}:in(${words})`]),
  ];
  return filters.length === 0 ? "*" : filters.join(" ");
}

const inText = (words: readonly string[]): string => `(${words.map((word) => `_msg:${word}`).join(" or ")})`;

/** The server adds this to whatever the query is. */
export function scopeFilters({ namespace, cluster }: LogSearchQuery, fields: Fields): Readonly<Record<string, string>> {
  const filters = {
    ...(namespace === null ? {} : { [fields.namespace]: namespace }),
    ...(cluster === null ? {} : { [cluster.label]: cluster.values }),
  };
  return Object.keys(filters).length === 0 ? {} : { extra_filters: JSON.stringify(filters) };
}
