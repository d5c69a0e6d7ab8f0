// Preloaded with `--import`: moves the program's clocks ten minutes ahead on SIGUSR2. Timers are unaffected.
import { isMainThread } from "node:worker_threads";

/** The least time for which an API server gives a token to an account. */
const leapMs = 10 * 60_000;

if (isMainThread) {
  let ahead = 0;
  const [wall, steady] = [Date.now, performance.now.bind(performance)];
  Date.now = () => wall() + ahead;
  performance.now = () => steady() + ahead;
  process.on("SIGUSR2", () => {
    ahead += leapMs;
  });
}
