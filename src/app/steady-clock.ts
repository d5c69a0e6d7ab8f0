// A clock that starts at the wall time and then follows monotonic time, so that a clock jump changes no deadline.
import type { Clock, MachineClock } from "../core/ports/clock.ts";

export interface SteadyClock extends Clock {
  /** How far the machine's wall clock is ahead of this clock. It is nonzero once the machine's time was changed. */
  skewMs(): number;
}

/** Reading the uptime reads a file. Once a second is enough, since a suspended machine makes no calls. */
const uptimeEveryMs = 1_000;
/** A smaller difference between the two clocks is only their resolution. */
const minSuspendMs = 500;

export function steadyClock(machine: MachineClock): SteadyClock {
  const start = { wall: machine.now(), monotonic: machine.monotonic(), uptime: machine.uptime() };
  let suspendedMs = 0;
  let checkedAt = start.monotonic;
  const now = (): number => {
    const monotonic = machine.monotonic();
    if (monotonic - checkedAt >= uptimeEveryMs) {
      checkedAt = monotonic;
      const sleptMs = machine.uptime() - start.uptime - (monotonic - start.monotonic);
      if (sleptMs - suspendedMs > minSuspendMs) suspendedMs = sleptMs;
    }
    return Math.round(start.wall + (monotonic - start.monotonic) + suspendedMs);
  };
  return { now, wait: (ms, signal) => machine.wait(ms, signal), skewMs: () => machine.now() - now() };
}
