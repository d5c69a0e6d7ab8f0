// A clock that runs many times faster than real time, for scenarios that are not about Slack's rate limits.

import type { Clock } from "../../src/core/ports/clock.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";

export function fastClock(times: number): Clock {
  const startedAt = systemClock.now();
  return {
    now: () => Math.floor(startedAt + (systemClock.now() - startedAt) * times),
    wait: (ms, signal) => systemClock.wait(Math.ceil(ms / times), signal),
  };
}
