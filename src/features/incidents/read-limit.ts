// Limits how many incident tasks read clusters and outside systems at once.
// Those may hang, so one worker stays free for channels and escalation.

import type { Deps } from "../../dispatch/deps.ts";
import type { TaskHandler } from "./task-handler.ts";

const running = new WeakMap<Deps, { count: number }>();

export function withReadLimit(handler: TaskHandler): TaskHandler {
  return async (handling, incident, job) => {
    const { deps } = handling;
    const reads = running.get(deps) ?? { count: 0 };
    running.set(deps, reads);
    // Spread over two seconds, so that those who wait do not all return at once.
    if (reads.count >= Math.max(1, deps.config.jobs.limits.people - 1))
      return { againAt: deps.clock.now() + 200 + 8 * (deps.random(1)[0] ?? 0) };
    reads.count += 1;
    try {
      return await handler(handling, incident, job);
    } finally {
      reads.count -= 1;
    }
  };
}
