// Gives a session the role, settings and limits of its plan. Without a transaction, SET LOCAL can't.

import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { MaintenanceJob } from "../../../core/sql/database-maintenance.ts";
import type { SqlInput } from "../../../core/sql/input.ts";
import { type SqlSettings, sessionSettings } from "../../../core/sql/session.ts";
import { formatList } from "../../../core/text/format-list.ts";
import type { Session } from "../port.ts";
import { ownStatementMs } from "../write/transaction.ts";
import type { Work } from "./session.ts";

/** The server's limit is for a dead bot, so the bot's own clock comes first. */
const serverMarginMs = 1_000;

const setQuery = "SELECT pg_catalog.set_config(key, value, false) FROM pg_catalog.json_each_text($1)";
const readQuery = "SELECT key, value, pg_catalog.current_setting(key, true) FROM pg_catalog.json_each_text($1)";

function plannedSettings(sql: SqlInput): SqlSettings {
  const { owner, timeoutMs, lockTimeoutMs = timeoutMs, statementTimeoutMs = 0 } = sql;
  return {
    client_encoding: "UTF8",
    ...sessionSettings(sql),
    // VACUUM and ANALYZE only warn of a table that they skip.
    client_min_messages: "notice",
    lock_timeout: String(lockTimeoutMs < timeoutMs ? lockTimeoutMs : 0),
    statement_timeout: String(statementTimeoutMs),
    ...(owner !== undefined && { role: owner }),
  };
}

/** Only for a connection of its own. A pooler would pass these on to its next client. */
export async function applySettings(session: Session, { sql, idleLimitMs }: MaintenanceJob): Promise<void> {
  const settings = {
    ...plannedSettings(sql),
    statement_timeout: String(Math.min(sql.statementTimeoutMs || Infinity, sql.timeoutMs + serverMarginMs)),
    // With the check, a restart of the bot would leave an invalid index.
    ...(session.version >= 140_000 && {
      client_connection_check_interval: "0",
      idle_session_timeout: String(idleLimitMs),
    }),
  };
  await session.query(setQuery, { values: [JSON.stringify(settings)], withinMs: ownStatementMs });
}

/** Behind a pooler nothing is set, so the login's own settings must be those of the plan. */
export async function checkPooled(session: Session, { sql, statement, database }: Work): Promise<Refusal | null> {
  const values = [JSON.stringify(plannedSettings(sql))];
  const { rows } = await session.query(readQuery, { values, withinMs: ownStatementMs });
  const needed = rows.flatMap(([name, planned, present]) => (planned === present ? [] : (name ?? [])));
  if (needed.length === 0) return null;
  return refuse(
    "target-refuses",
    `This ${statement.command} needs its own ${formatList(needed)}. The address of ${database} leads to a pooler, where the bot can't set that outside a transaction.`,
    "Admin: add an entry to “databases” whose url leads to the server itself.",
  );
}
