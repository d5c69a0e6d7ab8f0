// Makes a scheduled backup in a thread of its own.
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { threadEnv } from "../../core/async/thread-env.ts";
import type { Config } from "../../core/config/config.ts";

export interface BackupOrder {
  readonly config: Pick<Config, "dataDirectory" | "database" | "audit">;
  readonly databaseUrl: string | null;
  readonly directory: string;
  readonly keep: number;
  /** The time on the bot's clock, by which the next backup is scheduled. */
  readonly now: number;
}

/** Returns the verified file. Throws what the thread threw, and at once when the signal aborts. */
export async function backUpInThread(order: BackupOrder, signal: AbortSignal): Promise<string> {
  const file = import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js";
  const worker = new Worker(new URL(file, import.meta.url), {
    workerData: order,
    resourceLimits: { maxOldGenerationSizeMb: 256, maxYoungGenerationSizeMb: 16 },
    env: threadEnv(),
  });
  // An error after an abort has no other listener, and would end the process.
  worker.on("error", () => undefined);
  try {
    const [written] = await once(worker, "message", { signal });
    return String(written);
  } finally {
    void worker.terminate();
  }
}
