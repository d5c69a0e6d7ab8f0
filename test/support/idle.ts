// Waits until the bot has caught up with all that a test has done.
import { runningMs } from "../../demo/slack/running-time.ts";
import type { Clock } from "../../src/core/ports/clock.ts";
import type { WorkerClient } from "../../src/store/worker-client.ts";
import { longPause } from "./pause.ts";
import { backgroundWork, untilQuiet } from "./work-in-flight.ts";

export interface RunningBot {
  readonly clock: Clock;
  readonly store: WorkerClient;
}

const withinMs = 60_000;
const maxLooks = 1_000;

/** A channel keeps its order, so what stands behind a message that has failed or is postponed is not due either. Nor is what is held. */
const dueMessages = `SELECT channel FROM outbox WHERE dropped IS NULL AND json_extract(body, '$.lane') IS NOT 'audit'
  AND NOT EXISTS (SELECT 1 FROM seen WHERE seen.key LIKE 'held:' || channel || ':%')
  GROUP BY channel HAVING max(attempts) = 0 AND max(due_at) <= ?`;

/** `running` gives null while there is no bot. Throws after a minute, and names what is left. */
export async function untilIdle(running: () => RunningBot | null): Promise<void> {
  const giveUpAt = runningMs() + withinMs;
  for (let left = await workLeft(running()); left.length > 0; left = await workLeft(running())) {
    if (runningMs() > giveUpAt) throw new Error(`the bot did not become idle: ${left.join(", ")}`);
    await longPause();
  }
}

async function workLeft(bot: RunningBot | null): Promise<readonly string[]> {
  if (!(await untilQuiet(maxLooks))) return ["input or output"];
  const work = backgroundWork();
  if (work.length > 0 || bot === null) return work;
  const statements = [{ sql: dueMessages, params: [bot.clock.now()] }];
  const [due] = await bot.store.send({ to: "reader", begin: false, end: "none", statements });
  if (due !== undefined && due.rows.length > 0) return due.rows.map(({ channel }) => `a message to ${channel}`);
  // The last message may have been sent during the read, and what follows from it is work too.
  return (await untilQuiet(maxLooks)) ? backgroundWork() : ["input or output"];
}
