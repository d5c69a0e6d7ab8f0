// Collects shutdown steps and runs them in reverse order, even if some fail.
import type { Log } from "../core/ports/log.ts";

export interface Closing {
  add(step: () => Promise<void>): void;
  /** Runs every step, the newest first. Safe to call twice. */
  close(): Promise<void>;
}

export function makeClosing(log: Log): Closing {
  const steps: (() => Promise<void>)[] = [];
  return {
    add: (step) => void steps.push(step),
    async close() {
      for (let step = steps.pop(); step !== undefined; step = steps.pop()) {
        await step().catch((error: unknown) =>
          log.error("a component did not close", { error: error instanceof Error ? error : undefined }),
        );
      }
    },
  };
}
