// Notes when clients may wait in a pooler, whose queue the server does not see.

import type { DatabaseSession } from "../../../core/sql/database-state.ts";
import type { Catalog } from "./catalog.ts";

/** A pooler has a pool for each user, and announces a pid of its own. */
export async function noteBusyPool(catalog: Catalog, sessions: readonly DatabaseSession[]): Promise<void> {
  const clients = sessions.filter(({ isHere, kind, state }) => isHere && kind === "client" && state !== "unknown");
  const [busy] = [...Map.groupBy(clients, ({ user }) => user).values()]
    .filter((pool) => pool.length > 1 && pool.every(({ state }) => state !== "idle"))
    .toSorted((a, b) => b.length - a.length);
  if (busy === undefined || catalog.announcedPid === undefined) return;
  const [row] = (await catalog.read("its own session", "SELECT pg_backend_pid() AS pid")) ?? [];
  if (row === undefined || row.number("pid") === catalog.announcedPid) return;
  catalog.unseen.push(
    `All ${busy.length} connections of user “${busy[0]?.user}” are busy, and the bot can't see whether more clients wait in the pooler. In PgBouncer, see cl_waiting of SHOW POOLS.`,
  );
}
