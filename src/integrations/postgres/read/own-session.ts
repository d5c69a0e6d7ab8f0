// Says when a read shows settings or an identity, since those of the bot's session are not the application's.

import type { Caveat, ReadOrder } from "../../../core/sql/database-reads.ts";
import { loadParser } from "../statements/library.ts";
import { nameParts, type Visit } from "../statements/tree.ts";
import { readNodes } from "../statements/value-flow.ts";

const sessionViews = /^pg_catalog\.pg_(?:settings|prepared_statements|cursors|backend_memory_contexts)$/;
const sessionFunctions =
  /^(?:current_setting|pg_show_all_settings|current_schemas?|(?:current|session|system)_user|getpgusername|inet_client_\w+|pg_backend_pid)$/;
const sessionKeywords = /_(?:USER|ROLE|SCHEMA)$/;

const caveat: Caveat = {
  message: "The settings and identity in it are those of the bot's own session. Other sessions may have others.",
  isWarning: false,
};

export async function describeOwnSession(order: ReadOrder): Promise<readonly Caveat[]> {
  const { reach, statements = [order] } = order;
  if (reach === undefined) return [];
  if (reach.tables.some(({ name }) => sessionViews.test(name))) return [caveat];

  await loadParser();
  return statements.some(({ text }) => readNodes(text).some(asksSession)) ? [caveat] : [];
}

function asksSession({ type, node }: Visit): boolean {
  if (type === "FuncCall") return sessionFunctions.test(nameParts(node.funcname).at(-1) ?? "");
  if (type === "SQLValueFunction") return sessionKeywords.test(node.op ?? "");
  return type === "VariableShowStmt";
}
