// Formats the server's own words about a statement, with the place that they point to. They may quote values.

import type { HiddenColumn } from "../../core/sql/hidden-columns.ts";
import { hideErrorValues } from "./columns/error-values.ts";
import type { QueryError } from "./query-error.ts";
import { placeAt } from "./statements/place.ts";

/**
 * For the requester alone. `prefixLength` counts the characters that were sent before `text`, such as a comment.
 * Returns undefined if the server said nothing.
 */
export function formatServerError(
  error: QueryError,
  text: string,
  prefixLength = 0,
  hidden: readonly HiddenColumn[] = [],
): string | undefined {
  const original = error.serverMessage();
  if (original === null) return undefined;
  const said = hideErrorValues(
    original,
    error.sqlState ?? "",
    text,
    hidden.map(({ column }) => column),
  );
  // The server counts code points, from 1.
  const before = Number(said.position) - 1 - prefixLength;
  const place = before >= 0 ? placeAt(text, [...text].slice(0, before).join("").length) : undefined;
  const lines = [
    `ERROR: ${said.message}`,
    place && `Line ${place.line}, column ${place.column}:\n${place.excerpt}`,
    said.detail && `DETAIL: ${said.detail}`,
    said.hint && `HINT: ${said.hint}`,
  ];
  return lines.filter(Boolean).join("\n");
}
