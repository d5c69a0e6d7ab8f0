// A clock that runs many times faster than real time, for scenarios that are not about Slack's rate limits.

import type { Clock } from "../../src/core/ports/clock.ts";
import { JumpClock } from "./jump-clock.ts";

export function fastClock(times: number): Clock {
  const base = new JumpClock();
  const startedAt = base.now();
  return {
    now: () => Math.floor(startedAt + (base.now() - startedAt) * times),
    wait: (ms, signal) => base.wait(Math.ceil(ms / times), signal),
  };
}
