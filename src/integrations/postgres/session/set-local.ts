// Changes settings until the transaction ends, so that none reaches the next client of a pooler.

import type { Session } from "../port.ts";

/** Names and values are bound. null stands for the login's default. */
export async function setLocal(session: Session, settings: Readonly<Record<string, string | null>>): Promise<void> {
  const pairs = Object.entries(settings);
  const calls = pairs.map((_, at) => `pg_catalog.set_config($${2 * at + 1}, $${2 * at + 2}, true)`);
  if (calls.length > 0) await session.query(`SELECT ${calls.join(", ")}`, { values: pairs.flat() });
}
