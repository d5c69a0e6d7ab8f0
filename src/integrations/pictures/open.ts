// Draws plots in a worker thread, which runs only while there is something to draw.
// A plot takes over 100 ms of CPU. The renderer is WebAssembly, because native binaries differ by platform and need
// `node_modules`.
import { Worker } from "node:worker_threads";
import { threadEnv } from "../../core/async/thread-env.ts";
import type { Picture } from "../../core/messages/picture.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { DrawRequest, DrawResult } from "./worker.ts";

export interface Pictures {
  /** Resolves to a PNG. Rejects if it can't be drawn in time. */
  draw(picture: Picture): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** Starting the thread is most of a first picture's time. After this long without one, it ends to free its memory. */
const idleMs = 60_000;
const deadlineMs = 30_000;

interface PendingDraw {
  readonly resolve: (png: Uint8Array) => void;
  readonly reject: (error: Error) => void;
}

export function openPictures(clock: Clock): Pictures {
  let worker: Worker | null = null;
  let nextId = 0;
  const closing = new AbortController();
  const waiting = new Map<number, PendingDraw>();
  const stopWorker = async (why: string): Promise<void> => {
    const ended = worker;
    worker = null;
    for (const { reject } of waiting.values()) reject(new Error(why));
    waiting.clear();
    await ended?.terminate();
  };
  const startWorker = (): Worker => {
    const file = import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js";
    const thread = new Worker(new URL(file, import.meta.url), {
      env: threadEnv(),
      resourceLimits: { maxOldGenerationSizeMb: 192 },
    });
    const onLost = (error?: unknown): void => {
      if (worker === thread) void stopWorker(error instanceof Error ? error.message : "the thread that draws ended");
    };
    thread.on("error", onLost).on("exit", () => onLost());
    thread.on("message", (drawn: DrawResult) => {
      const pending = waiting.get(drawn.id);
      waiting.delete(drawn.id);
      if ("png" in drawn) pending?.resolve(drawn.png);
      else pending?.reject(new Error(drawn.why));
    });
    thread.unref();
    return thread;
  };
  const endWhenIdle = async (id: number): Promise<void> => {
    await clock.wait(idleMs, closing.signal);
    if (waiting.size === 0 && nextId === id + 1) await stopWorker("");
  };
  return {
    async draw(picture) {
      worker ??= startWorker();
      const id = nextId;
      nextId += 1;
      const finished = new AbortController();
      const png = new Promise<Uint8Array>((resolve, reject) => waiting.set(id, { resolve, reject }));
      void clock.wait(deadlineMs, finished.signal).then(() => {
        // Whatever blocks the worker would block the next picture too.
        if (waiting.has(id)) void stopWorker("it took too long");
      });
      worker.postMessage({ id, picture } satisfies DrawRequest);
      try {
        return await png;
      } finally {
        finished.abort();
        void endWhenIdle(id);
      }
    },
    close: () => {
      closing.abort();
      return stopWorker("the bot ends");
    },
  };
}
