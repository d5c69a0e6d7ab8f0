// Finds the text and the line of each statement, in one pass through a script.

import type { RawStmt } from "libpg-query";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Token } from "./library.ts";
import { lineAt } from "./place.ts";

export type Place = Pick<SqlStatement, "text" | "line">;

/** Call the function that it returns for the statements in their order. */
export function startLocating(script: string, tokens: readonly Token[]): (raw: RawStmt) => Place {
  const bytes = Buffer.from(script);
  let previous = { start: 0, line: 1 };
  let nextToken = 0;

  return ({ stmt_location: start = 0, stmt_len: length = Infinity }) => {
    while ((tokens[nextToken]?.start ?? Infinity) < start + length) nextToken += 1;
    const end = tokens[nextToken - 1]?.end;
    if (end === undefined) throw new Error("PostgreSQL's parser read a statement in which its scanner found no token");

    const between = bytes.toString("utf8", previous.start, start);
    const line = previous.line + lineAt(between, between.length) - 1;
    previous = { start, line };
    return { text: bytes.toString("utf8", start, end), line };
  };
}
