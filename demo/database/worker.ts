// The thread that runs PGlite. It posts one message when it has started, and then one for each batch.
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import { parentPort, workerData } from "node:worker_threads";
import type { PGlite } from "@electric-sql/pglite";
import type { Batch, Reply, WorkerSettings } from "./engine.ts";
import { deliverSignalsSql, playedSql } from "./played-sessions.ts";
import { shopSql } from "./seed.ts";

const { folder, library, serverVersion } = workerData as WorkerSettings;
/** More than the bot takes of one result. */
const maxReplyBytes = 32 * 2 ** 20;

// PGlite's sockets are WebSockets of this library. Of the host's files, it sees only its folder.
registerHooks({
  resolve(specifier, context, next) {
    if (specifier === "ws") throw new Error("The demo's database opens no connection.");
    return next(specifier, context);
  },
});

/** Starts over if the first start was interrupted, or if another version of PostgreSQL wrote the folder. */
async function open(): Promise<PGlite> {
  const marker = join(folder, `seeded-${serverVersion}`);
  const isSeeded = existsSync(marker);
  rmSync(isSeeded ? join(folder, "postmaster.pid") : folder, { recursive: true, force: true });
  const loaded = (await import(library)) as { readonly PGlite: typeof PGlite };
  const opened = await loaded.PGlite.create(folder);
  if (isSeeded) return opened;
  await opened.exec(shopSql + playedSql);
  await opened.exec("CHECKPOINT");
  writeFileSync(marker, "");
  return opened;
}

const database = await open();
// PostgreSQL's timers could fire only between statements here, and would end the one session. The bot has its own deadlines.
Object.assign(globalThis, { setTimeout: () => 0 });

/** Leaves nothing of the last connection, as a new session would. */
async function switchTo(login: string): Promise<void> {
  const steps = ["ROLLBACK", "SET SESSION AUTHORIZATION postgres", deliverSignalsSql, "DISCARD ALL"];
  for (const step of [...steps, `SET SESSION AUTHORIZATION ${login}`]) await database.exec(step);
}

async function run({ login, bytes }: Batch): Promise<Reply> {
  if (login !== null) await switchTo(login);
  const chunks: Uint8Array[] = [];
  let size = 0;
  await database.execProtocolRawStream(bytes, {
    onRawData(chunk) {
      if (size < maxReplyBytes) chunks.push(chunk.slice(0, maxReplyBytes - size));
      size += chunk.length;
    },
  });
  return { bytes: Buffer.concat(chunks) };
}

// A rejection ends the thread, and the next statement starts another.
parentPort?.on("message", async (batch: Batch) => parentPort?.postMessage(await run(batch)));
parentPort?.postMessage({ bytes: new Uint8Array() } satisfies Reply);
