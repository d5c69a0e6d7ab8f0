// Asks the database about an undo: about its statement, its tables, and the rows that would make it roll back.

import { advicePart } from "../../../../core/hint.ts";
import type { Database } from "../../../../core/ports/databases.ts";
import type { PolicyView } from "../../../../core/ports/requests.ts";
import type { SqlInput } from "../../../../core/records/sql.ts";
import { isRefusal, type Refusal, refuse } from "../../../../core/refusal.ts";
import { type ChangedTable, countRows, type UndoBlocker } from "../../../../core/sql/saved-rows.ts";
import { formatList } from "../../../../core/text/format-list.ts";
import { counted } from "../../../../core/text/plural.ts";
import { visible } from "../../../../core/text/visible.ts";
import type { CommandContext } from "../../../../core/verbs/context.ts";
import type { SavedWrite } from "../../../../features/databases/model/port.ts";
import { formatBlocker, toPresentTables } from "../../../../features/databases/model/saved-tables.ts";
import { decideText, type ObservedSql, observeSql } from "../observe.ts";
import { formatSets } from "./render.ts";

const maxReasons = 5;

interface Asked {
  readonly database: Database;
  readonly saved: SavedWrite;
  readonly timeoutMs: number | undefined;
  readonly loginView: boolean | undefined;
}

interface ObservedUndo {
  readonly facts: ObservedSql;
  /** With the present names of their columns. */
  readonly tables: readonly ChangedTable[];
  /** The bot could not check the rows, or may not for this person. */
  readonly isUnchecked: boolean;
}

export async function observeUndo(
  ports: Parameters<typeof observeSql>[0],
  { database, saved, timeoutMs, loginView }: Asked,
  context: CommandContext,
): Promise<ObservedUndo | Refusal> {
  const undo = await database.undo();
  const observe = (tables: readonly ChangedTable[]) =>
    observeUndoStatement(ports, { database, saved, tables, rows: countRows(tables), timeoutMs, loginView }, context);

  // For SQL that the policy denies, the database is asked nothing.
  const asSaved = await observe(saved.tables);
  if (!isRefusal(asSaved) && asSaved.inspection === null)
    return { facts: asSaved, tables: saved.tables, isUnchecked: false };

  const present = await toPresentTables(database, saved.tables, { text: saved.sql.text, login: "write" });
  if (isRefusal(present)) return present;

  const { tables } = present;
  const isRenamed = tables.some(({ columns }) => columns.some(({ formerName }) => formerName !== undefined));
  const facts = (await undo.checkShapes(tables)) ?? (isRenamed ? await observe(tables) : asSaved);
  if (isRefusal(facts)) return facts;

  // An approved undo checks its rows in its own transaction.
  if (context.approved !== undefined) return { facts, tables, isUnchecked: false };

  const blockers = (await mayRead(ports.policy, facts, context)) ? await undo.findBlockers(tables, saved.sql) : null;
  return checkBlockers(blockers ?? [], database, saved) ?? { facts, tables, isUnchecked: blockers === null };
}

interface Statement extends Omit<Asked, "saved"> {
  readonly saved: { readonly request: string; readonly sql: SqlInput };
  readonly tables: readonly ChangedTable[];
  readonly rows: number;
}

export async function observeUndoStatement(
  ports: Parameters<typeof observeSql>[0],
  { database, saved, tables, rows, timeoutMs, loginView }: Statement,
  context: CommandContext,
): Promise<ObservedSql | Refusal> {
  const { text, values } = (await database.undo()).statement(tables);
  const source = { text: formatSets(saved.sql) + text, values };
  const wanted = { database, source, rows, maxRows: undefined, timeoutMs };
  const ask = (view: boolean | undefined) =>
    observeSql(ports, { ...wanted, loginView: view, undoes: saved.request }, context);

  const found = await ask(saved.sql.loginView ?? loginView);
  // The write may be older than its table's policy, or than the flag. An undo changes exactly its rows in any view.
  return isRefusal(found) && found.cause === "row-security" ? ask(true) : found;
}

/** The check tells how many rows have changed, so it is not for a person whom the rules deny free reads. */
async function mayRead(policy: PolicyView, { entry, input }: ObservedSql, context: CommandContext): Promise<boolean> {
  const { text, timeoutMs } = input;
  const read: SqlInput = { format: 2, kind: "read", text, timeoutMs, maxRows: 1, countable: true, tables: [] };
  const decision = await decideText(policy, { entry, input: read }, context);
  return !isRefusal(decision) && decision.kind !== "deny";
}

/** A refusal may reach a channel and the audit log, so the keys come only by a read. */
function checkBlockers(blockers: readonly UndoBlocker[], { entry }: Database, { request }: SavedWrite): Refusal | null {
  if (blockers.length === 0) return null;

  const reasons = blockers.map((one) => `${counted(one.rows.length, "row")} of ${one.table} ${formatBlocker(one)}`);
  return refuse(
    "no-history",
    `${request} can't be undone: ${visible(formatList(reasons, maxReasons))}.`,
    advicePart("related-read", `Its requester can see which rows: \`/ops sql ${entry.name} --saved-rows ${request}\``),
  );
}
