// Decides whether row security may filter the rows of a write, and words the refusal where it may not.

import type { DatabaseEntry } from "../config/databases.ts";
import { type Refusal, refuse, withCause } from "../refusal.ts";
import { visible } from "../text/visible.ts";
import type { SqlInput } from "./input.ts";
import { type SqlSession, type SqlSettings, sessionSettings } from "./session.ts";

/** PostgreSQL's own settings, such as `work_mem`, have no dot. */
const isOfApplication = (name: string): boolean => name.includes(".");

/** A plan holds only the settings that its database's entry lists. */
export const setsTenant = ({ settings = {} }: SqlSession): boolean =>
  Object.entries(settings).some(([name, value]) => isOfApplication(name) && value !== "");

export const needsAllRows = (session: SqlSession): boolean => !session.loginView && !setsTenant(session);

/** With `row_security` off, the server refuses each query to which a policy applies. */
export function writeSettings(session: SqlSession): SqlSettings {
  if (needsAllRows(session)) return { ...sessionSettings(session), row_security: "off" };
  return { row_security: "on", ...sessionSettings(session) };
}

const formatViewer = ({ asOwner, owner }: SqlSession): string => (asOwner && owner) || "the bot's login";

/** `line` is null if no statement of the text was running. */
export function formatFiltered(table: string, line: number | null): string {
  const statement = line === null ? "it" : `the statement at line ${line}`;
  return `Row security on ${visible(table)} applies to ${statement}, so it might see only some of the rows.`;
}

/** Whoever knows the request replaces the hint with `formatWaysOn`. */
export const refuseFiltered = (message: string): Refusal =>
  withCause("row-security", refuse("sql-refused", message, "If you mean only the visible rows, add --login-view."));

/** An undo and the rest of batches keep the role and the settings of their first request. */
const keepsSession = (sql: SqlInput): boolean => sql.savedRows !== undefined || sql.batches?.continues !== undefined;

export const mayAddAsOwner = ({ allowAsOwner }: DatabaseEntry, sql: SqlInput): boolean =>
  allowAsOwner === true && !sql.asOwner && !keepsSession(sql);

export function formatWaysOn(entry: DatabaseEntry, sql: SqlInput): string {
  const view = `If you mean only the rows that ${formatViewer(sql)} sees`;
  const owner = `as ${entry.owner}, which sees all rows unless a table forces row security`;
  const mayAdd = mayAddAsOwner(entry, sql);
  if (sql.name !== undefined) {
    const asOwner = mayAdd ? ` “asOwner: true” runs it ${owner}.` : "";
    return `Admin: change the entry of ${sql.name}.${asOwner} ${view}, set “loginView: true”.`;
  }

  const tenant = keepsSession(sql) || setsTenant(sql) ? undefined : entry.settings?.find(isOfApplication);
  const ways: string[] = [];
  if (mayAdd) ways.push(`Add --as-owner to run it ${owner}. It then has no undo.`);
  if (tenant !== undefined) ways.push(`For the rows of one tenant, begin with SET LOCAL ${tenant} = '…'.`);
  ways.push(`${view}, add --login-view.`);
  if (!entry.allowAsOwner)
    ways.push("Admin: “owner” and “allowAsOwner: true” in the database's entry permit --as-owner, for all rows.");
  return ways.join(" ");
}
