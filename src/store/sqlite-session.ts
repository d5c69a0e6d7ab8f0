// Runs migrations, a change of the key and the vacuum after them on SQLite.
import { minuteMs } from "../core/time/duration.ts";
import type { Send, Session } from "./session.ts";
import type { WorkerClient } from "./worker-client.ts";
import type { WorkerMessage } from "./worker-messages.ts";

/** One statement may write the whole file, and no command waits for it yet. */
const deadlineMs = 10 * minuteMs;

export function sqliteSession(worker: WorkerClient): Session {
  const run = (message: Partial<WorkerMessage>) =>
    worker.send({ to: "writer", begin: false, end: "none", statements: [], ...message }, deadlineMs);
  return {
    send: (statements) => run({ statements }),
    async transact(work) {
      await run({ begin: true });
      try {
        await work();
      } catch (error) {
        await run({ end: "rollback" }).catch(() => undefined);
        throw error;
      }
      await run({ end: "commit" });
    },
  };
}

/** `secure_delete` zeroes what is deleted, but a page keeps parts of the rows that SQLite once moved out of it. */
export async function vacuumFile(send: Send, directory: string): Promise<void> {
  const run = async (sql: string) => (await send([{ sql, params: [] }]))[0]?.rows[0];
  const emptyJournal = async (): Promise<void> => {
    const checkpoint = await run("PRAGMA wal_checkpoint(TRUNCATE)");
    if (checkpoint?.busy !== 0) throw new Error("the journal could not be emptied: something else reads the database");
  };

  await emptyJournal();
  // The vacuum copies the database, and a container has little room in /tmp.
  await run(`PRAGMA temp_store_directory = '${directory.replaceAll("'", "''")}'`);
  try {
    await run("VACUUM");
  } finally {
    await run("PRAGMA temp_store_directory = ''");
    await emptyJournal();
  }
}
