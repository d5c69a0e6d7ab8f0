// Runs a change of the key, and the vacuum after a rewrite, on PostgreSQL.
import type { Client } from "pg";
import type { Log } from "../../core/ports/log.ts";
import { encryptedTables } from "../encrypt-again.ts";
import type { Session } from "../session.ts";
import { isVacuumDue, vacuumIfDue } from "../vacuum.ts";
import { beginWithMigrationLock, isBotRunning, lockNumber } from "./migrate.ts";
import { command, send } from "./send.ts";

/** It would take the new rows for those of a lost key. */
const stopReplicasText =
  "The key was replaced, and a replica with the old key still runs. Stop every replica, give each the new key, and start them again.";

export function postgresSession(client: Client): Session {
  return {
    send: (statements) => send(client, statements),
    async transact(work) {
      try {
        await beginWithMigrationLock(client);
        if (await isBotRunning(client)) throw new Error(stopReplicasText);
        await work();
        await send(client, [command("COMMIT")]);
      } catch (error) {
        await send(client, [command("ROLLBACK")]).catch(() => undefined);
        throw error;
      }
    },
  };
}

/** Replicas that start meanwhile wait for the lock, and then find nothing due. The lock ends with the connection. */
export async function vacuumTablesIfDue(client: Client, log: Log): Promise<void> {
  const session = postgresSession(client);
  if (!(await isVacuumDue(session.send))) return;

  await session.send([command(`SELECT pg_advisory_lock(${lockNumber})`)]);
  // The planner's statistics hold samples of rows, and ANALYZE replaces them.
  const vacuum = async () =>
    void (await session.send([command(`VACUUM (FULL, ANALYZE) ${encryptedTables.join(", ")}`)]));
  await vacuumIfDue(session.send, vacuum, log);
}
