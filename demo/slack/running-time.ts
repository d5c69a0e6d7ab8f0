// Measures time without the part in which this process waits for a CPU, so that a test's wait is as long on a busy machine.
import { existsSync, openSync, readSync } from "node:fs";
import { clearTimeout, setTimeout } from "node:timers";

/** Linux only. Its second field is the main thread's time in the run queue, in nanoseconds. */
const schedulerStats = "/proc/self/schedstat";
/** It stays open, since each HTTP request of a test asks twice. */
const stats = existsSync(schedulerStats) ? openSync(schedulerStats, "r") : null;
const line = Buffer.alloc(128);

export function runningMs(): number {
  const length = stats === null ? 0 : readSync(stats, line, 0, line.length, 0);
  const waitedNs = Number(line.toString("latin1", 0, length).split(" ")[1] ?? 0);
  return performance.now() - waitedNs / 1e6;
}

/** The timer keeps no process alive. The returned function cancels it. */
export function afterRunningFor(ms: number, run: () => void): () => void {
  const dueAt = runningMs() + ms;
  const onDue = (): void => {
    const leftMs = dueAt - runningMs();
    if (leftMs >= 1) timer = setTimeout(onDue, leftMs).unref();
    else run();
  };
  let timer = setTimeout(onDue, ms).unref();
  return () => clearTimeout(timer);
}
