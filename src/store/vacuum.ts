// Remembers that old versions of rewritten rows are still in the database's files, until a vacuum has removed them.
import type { Log } from "../core/ports/log.ts";
import { errorMessage } from "../core/text/error-message.ts";
import type { Send } from "./session.ts";

/** Call it in the transaction that rewrites the rows. No vacuum can run inside one, and the process may die right after it. */
export async function requireVacuum(send: Send): Promise<void> {
  const sql = "INSERT INTO settings (name, value) VALUES ('vacuum-due', 'true') ON CONFLICT (name) DO NOTHING";
  await send([{ sql, params: [] }]);
}

export async function isVacuumDue(send: Send): Promise<boolean> {
  const [due] = await send([{ sql: "SELECT name FROM settings WHERE name = 'vacuum-due'", params: [] }]);
  return due !== undefined && due.rows.length > 0;
}

/** A disk without room for the vacuum must not keep the bot from ending grants. The next start tries again. */
export async function vacuumIfDue(send: Send, vacuum: () => Promise<void>, log: Log): Promise<void> {
  if (!(await isVacuumDue(send))) return;
  try {
    await vacuum();
    await send([{ sql: "DELETE FROM settings WHERE name = 'vacuum-due'", params: [] }]);
  } catch (error) {
    const why = errorMessage(error);
    log.error("the store could not be vacuumed: its files keep old copies of secrets until a later start can", { why });
  }
}
