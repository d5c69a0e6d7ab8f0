// Lets one process at a time change a stored sign-in.
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setTimeout as wait } from "node:timers/promises";
import { ActionableError } from "./bot-client.ts";
import { loginFileName } from "./logins.ts";

/** The timeout for the lock. It is longer than the lock holder's calls can take. */
const lockTimeoutMs = 50_000;

/**
 * Runs `work` under a lock across all processes. Every change to a sign-in needs it: a refresh token that is used twice
 * ends the sign-in.
 * SQLite is used for its file lock, which the system frees when a process dies. With a plain lock file, we would have
 * to guess whether its owner has died.
 */
export async function withLoginLock<T>(folder: string, origin: string, work: () => Promise<T>): Promise<T> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const lock = new DatabaseSync(join(folder, `.${loginFileName(origin)}.lock`));
  try {
    for (const since = performance.now(); !tryLock(lock); await wait(10 + Math.random() * 30)) {
      if (performance.now() - since > lockTimeoutMs)
        throw new ActionableError(
          `Another countersign process is stuck on the sign-in for ${origin}. End it and try again.`,
        );
    }
    return await work();
  } finally {
    lock.close();
  }
}

function tryLock(lock: DatabaseSync): boolean {
  try {
    lock.exec("begin immediate");
    return true;
  } catch (error) {
    const sqliteBusy = 5;
    if (error instanceof Error && "errcode" in error && error.errcode === sqliteBusy) return false;
    throw error;
  }
}
