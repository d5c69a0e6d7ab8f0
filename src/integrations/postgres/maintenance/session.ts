// Opens the sessions and transactions in which the bot asks about maintenance.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { MaintenanceOrder } from "../../../core/sql/database-maintenance.ts";
import type { SqlSession } from "../../../core/sql/session.ts";
import type { MaintenanceStatement, SqlStatement } from "../../../core/sql/statements.ts";
import type { Connector, Session, SessionOptions } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { sqlParser } from "../statements/index.ts";
import { ownStatementMs, Transaction } from "../write/transaction.ts";

export interface Work extends MaintenanceOrder {
  readonly database: string;
  readonly statement: SqlStatement;
  readonly maintenance: MaintenanceStatement;
}

export async function readWork({ entry }: Connector, { requestId, sql }: MaintenanceOrder): Promise<Work> {
  const statements = await sqlParser.readStatements(sql.text);
  const [statement, ...others] = isRefusal(statements) ? [] : statements;
  if (statement?.maintenance === undefined || others.length > 0) throw new Error(`${requestId} is no maintenance`);
  return { requestId, sql, database: entry.name, statement, maintenance: statement.maintenance };
}

type Task<T> = (session: Session) => Promise<T | Refusal>;

/** A standby is refused also for a question, since it shows neither the statement nor its latest effect. */
export async function onPrimary<T>(
  connector: Connector,
  options: Omit<SessionOptions, "login">,
  task: Task<T>,
): Promise<T | Refusal> {
  const { name } = connector.entry;
  const standby = refuse(
    "target-refuses",
    `The address of ${name} leads to a standby.`,
    "Admin: its url must lead to the primary.",
  );
  try {
    return await connector.withSession({ ...options, login: "write", isLong: true }, async (session) =>
      session.isStandby ? standby : task(session),
    );
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    return refuse(
      "target-unreachable",
      `The bot can't ask database ${name}: ${error.message}.`,
      `Check it: \`/ops db ${name}\``,
    );
  }
}

/** Its session has another name than that of the statement, which is found by its name. */
export const ask = <T>(connector: Connector, requestId: string, task: Task<T>): Promise<T | Refusal> =>
  onPrimary(connector, { requestId: `check ${requestId}`, withinMs: 2 * ownStatementMs }, task);

/** It is short, because CONCURRENTLY waits for every older transaction. */
export async function inTransaction<T>(
  session: Session,
  order: { readonly requestId: string; readonly sql?: SqlSession },
  read: (transaction: Transaction) => Promise<T>,
): Promise<T> {
  const transaction = new Transaction(session, {
    ...order,
    lockTimeoutMs: ownStatementMs,
    idleLimitMs: ownStatementMs,
  });
  await transaction.begin();
  const result = await read(transaction);
  await transaction.query("ROLLBACK");
  return result;
}
