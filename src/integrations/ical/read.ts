// Parses an iCalendar text in a worker thread, with limits on time and memory.
import { Worker } from "node:worker_threads";
import { threadEnv } from "../../core/async/thread-env.ts";
import type { CalendarEvents, TimeRange } from "./events.ts";

export type CalendarResult =
  ({ readonly kind: "read" } & CalendarEvents) | { readonly kind: "failed"; readonly why: string };

const deadlineMs = 5_000;

/** Never throws. The thread ends with the answer, or with the deadline. */
export function readCalendar(text: string, wanted: TimeRange): Promise<CalendarResult> {
  const file = import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js";
  const worker = new Worker(new URL(file, import.meta.url), {
    workerData: { text, wanted },
    resourceLimits: { maxOldGenerationSizeMb: 128, maxYoungGenerationSizeMb: 16, stackSizeMb: 4 },
    env: threadEnv(),
  });
  return new Promise((resolve) => {
    const end = (read: CalendarResult): void => {
      clearTimeout(timer);
      resolve(read);
      void worker.terminate();
    };
    const failOnLimit = (): void =>
      end({ kind: "failed", why: "its text takes too long, or too much memory, to read" });
    const timer = setTimeout(failOnLimit, deadlineMs);
    worker.on("message", end).on("error", failOnLimit).on("exit", failOnLimit);
  });
}
