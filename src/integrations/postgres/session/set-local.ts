// Changes settings until the transaction ends, so that none reaches the next client of a pooler.

import type { Session } from "../port.ts";

/** Names and values are bound. null stands for the login's default. */
export async function setLocal(session: Session, settings: Readonly<Record<string, string | null>>): Promise<void> {
  const pairs = Object.entries(settings);
  const calls = pairs.map((_, at) => `pg_catalog.set_config($${2 * at + 1}, $${2 * at + 2}, true)`);
  if (calls.length > 0) await session.query(`SELECT ${calls.join(", ")}`, { values: pairs.flat() });
}

/** Returns the session with these settings in each of its transactions. */
export function withSettings(session: Session, settings: Readonly<Record<string, string>>): Session {
  return {
    ...session,
    async query(text, options) {
      const result = await session.query(text, options);
      if (result.tag !== "BEGIN") return result;
      await session.query("SET LOCAL client_encoding = 'UTF8'");
      await setLocal(session, settings);
      return result;
    },
  };
}
