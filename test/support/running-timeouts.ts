// Makes `AbortSignal.timeout` leave out the time in which this process waits for a CPU, where the system tells it.
// The servers of the default tests run in the same thread, so such a wait delays their answers as well.
import { existsSync, readFileSync } from "node:fs";
import { setTimeout as realSetTimeout } from "node:timers";

/** Its second field is the main thread's time in the run queue, in nanoseconds. */
const schedulerStats = "/proc/self/schedstat";
const [setTimer, now] = [realSetTimeout, performance.now.bind(performance)];

const runningMs = (): number => now() - Number(readFileSync(schedulerStats, "utf8").split(" ")[1]) / 1e6;

function timeout(ms: number): AbortSignal {
  const controller = new AbortController();
  const dueAt = runningMs() + ms;
  const onDue = (): void => {
    const leftMs = dueAt - runningMs();
    if (leftMs >= 1) setTimer(onDue, leftMs).unref();
    else controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  };
  setTimer(onDue, ms).unref();
  return controller.signal;
}

if (existsSync(schedulerStats)) AbortSignal.timeout = timeout;
