// Finds the hidden code that made an undo fail. It takes no word from the server's message, which may quote saved values.

import type { SqlFindings } from "../../../core/sql/input.ts";
import { hasWord } from "../columns/messages.ts";
import { QueryError } from "../query-error.ts";

const schema = /^(?:"(?:[^"]|"")*"|[^.]*)\./;

/** An error's context names each function that was running. It has the schema only outside `search_path`. */
export function listFailedCode(error: unknown, functions: SqlFindings["hiddenFunctions"]): readonly string[] {
  const context = error instanceof QueryError ? (error.serverMessage()?.context ?? "") : "";
  return functions.filter(({ name }) => hasWord(context, name.replace(schema, ""))).map(({ line }) => line);
}
