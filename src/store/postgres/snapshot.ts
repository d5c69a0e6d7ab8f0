// Reads a PostgreSQL store as it was at one moment, while replicas go on writing. Nothing is migrated or changed.
import { schemaAfter } from "../backup/schema.ts";
import type { Snapshot } from "../backup/snapshot.ts";
import { readTableRows } from "./offline.ts";
import { command, send } from "./send.ts";
import { type PostgresOptions, withOwnConnection } from "./single-connection.ts";

export function withSnapshotOn<T>(
  options: Pick<PostgresOptions, "settings" | "name" | "local">,
  work: (snapshot: Snapshot) => Promise<T>,
): Promise<T> {
  return withOwnConnection(options, async (client) => {
    const [, , applied, heads] = await send(client, [
      command("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"),
      // The backup's reader may be slow. A reader that has stopped must not block vacuum for ever.
      command("SET LOCAL idle_in_transaction_session_timeout = '10min'"),
      command("SELECT name FROM migrations"),
      command("SELECT size, hash FROM audit_head WHERE id = 1"),
    ]);
    const head = heads?.rows[0];
    return work({
      schema: schemaAfter((applied?.rows ?? []).map(({ name }) => String(name))),
      head: { size: Number(head?.size), hash: String(head?.hash) },
      rows: (table) => readTableRows(client, table),
    });
  });
}
