// Refuses code that can't run in the bot's transaction, or that would let row security hide rows unnoticed.
// It goes by the words of the source, so it finds mistakes. Against intent, such code has the risk `hidden-code`.

import { type Refusal, refuse } from "../../../../core/refusal.ts";
import type { SqlFindings } from "../../../../core/sql/input.ts";
import type { InspectionRequest, SqlInspection } from "../../../../core/sql/inspection.ts";
import { needsAllRows, refuseFiltered } from "../../../../core/sql/row-security.ts";
import { visible } from "../../../../core/text/visible.ts";
import { findBlockReads } from "../../block-reads.ts";
import { readPath } from "../../columns/tables.ts";
import { findFilteredTables } from "../../hidden-rows.ts";
import type { Session } from "../../port.ts";
import { describeBody, endsTransaction, takesRole } from "../../statements/block-ddl.ts";
import { beginReadOnly } from "../explain.ts";
import { type Code, readCode, runsQueries } from "./sources.ts";

const withinMs = 5_000;

const setsRowSecurity =
  /\b(?:(?:RE)?SET(?:\s+LOCAL|\s+SESSION)?\s+"?|set_config\s*\(\s*'+)row_security\b(?!["'\s]*(?:=|TO|,)['\s]*(?:off|false|0)\b)/i;
const resetsAll = /\bRESET\s+ALL\b/i;
const catchesRefusal = /\b(?:WHEN|OR)\s+(?:(?:OTHERS|insufficient_privilege)\s+(?:THEN|OR)\b|SQLSTATE\s+'42501')/i;

export async function checkCode(
  session: Session,
  { statements, session: planned = {} }: InspectionRequest,
  findings: SqlFindings,
): Promise<Pick<SqlInspection, "ddlRoutine"> | Refusal> {
  const hasCode = findings.hiddenFunctions.length > 0 || statements.some(({ hasHiddenCode }) => hasHiddenCode);
  if (!hasCode || !statements.some(runsQueries)) return {};

  await beginReadOnly(session, withinMs);
  const path = await readPath(session);
  await session.query("SET LOCAL search_path = pg_catalog");
  const code = await readCode(session, statements, findings);
  const unnoticed = needsAllRows(planned) ? (checkSwitch(code) ?? (await checkHandlers(session, code, path))) : null;
  await session.query("ROLLBACK");

  const ddlRoutine = findDdlRoutine(code);
  return checkNoCommit(code) ?? unnoticed ?? (ddlRoutine === undefined ? {} : { ddlRoutine });
}

/** Code that takes a role passes it on to what it calls. */
function findDdlRoutine({ called }: Code): string | undefined {
  if (called.some(({ body }) => takesRole(body))) return undefined;
  const routines = called.filter(({ name, isInvoked }) => name !== undefined && isInvoked);
  return routines.find(({ body }) => describeBody(body).blockDdl !== undefined)?.name;
}

function checkNoCommit({ called }: Code): Refusal | null {
  const found = called.find(({ body }) => endsTransaction(body));
  if (found === undefined) return null;
  return refuse(
    "sql-refused",
    `${visible(found.subject)} has COMMIT or ROLLBACK, but the bot runs a script in one transaction.`,
    "For a backfill, send only its UPDATE or DELETE with --batch 5000 and --max-rows. The bot then commits each batch.",
  );
}

/** A routine's own SET ends with its call, so no check after the statement would see it. */
function checkSwitch({ all }: Code): Refusal | null {
  const found = all.find(({ body, settings }) => setsRowSecurity.test(`${settings} ${body}`) || resetsAll.test(body));
  if (found === undefined) return null;
  return refuseFiltered(`${visible(found.subject)} turns row_security on, so it might see only some of the rows.`);
}

/** Such a handler would take the server's refusal for nothing to do, and the script would go on. */
async function checkHandlers(session: Session, { all }: Code, path: readonly string[]): Promise<Refusal | null> {
  const invoked = all.filter(({ isInvoked }) => isInvoked);
  const found = invoked.find(({ body }) => catchesRefusal.test(body));
  if (found === undefined) return null;

  const texts = invoked.map(({ body }) => ({ text: body }));
  const blockReads = await findBlockReads(session, texts, path);
  const [table] = await findFilteredTables(session, { tables: [], blockReads });
  if (table === undefined) return null;
  return refuseFiltered(
    visible(`${found.subject} catches errors, so it might skip its work unnoticed under the row security on ${table}.`),
  );
}
