// Hides the stored values that a server's error quotes apart from their columns' names, where redaction would miss them.

import { isSensitiveColumn } from "../../../core/sql/secret-columns.ts";
import type { ServerMessage } from "../query-error.ts";

/**
 * Their detail has the whole row: a concurrent refresh, NOT NULL, CHECK and a view's CHECK OPTION. Its words depend on
 * the server's language.
 */
const statesWithRow = ["21000", "23502", "23514", "44000"];

/** The server hides a column only from a role that can't read it, and DDL runs as its owner. */
export function hideErrorValues(
  said: ServerMessage,
  sqlState: string,
  statement: string,
  hiddenNames: readonly string[],
): ServerMessage {
  const namesSensitive = (text: string): boolean =>
    text.split(/\W+/).some(isSensitiveColumn) ||
    hiddenNames.some((name) => text.toLowerCase().includes(name.toLowerCase().replaceAll('"', '""')));
  const { message, detail = "", position } = said;
  // A data error without a position is about a stored value, as when a cast fails.
  if (sqlState.startsWith("22") && position === undefined && namesSensitive(statement))
    return { ...said, message: message.replace(/["«»].*["«»]/s, "[redacted: value]"), detail: undefined };
  if (statesWithRow.includes(sqlState)) return { ...said, detail: hideBetween(detail, detail.indexOf("("), "row") };
  const keyEnd = detail.indexOf(")=(");
  if (keyEnd === -1 || !namesSensitive(detail.slice(0, keyEnd))) return said;
  return { ...said, detail: hideBetween(detail, keyEnd + 2, "key") };
}

function hideBetween(text: string, opening: number, kind: string): string {
  if (opening === -1) return text;
  const closing = text.lastIndexOf(")");
  return `${text.slice(0, opening)}([redacted: ${kind}]${closing > opening ? text.slice(closing) : ")"}`;
}
