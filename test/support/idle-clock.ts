// A clock that moves only while nothing else does, so that a bot's timers fire equally often on a fast and on a busy machine.
import { setTimeout as sleep } from "node:timers/promises";
import { manualSlackClock, type Clock as SlackClock } from "../../demo/slack/clock.ts";
import type { Clock } from "../../src/core/ports/clock.ts";
import { HandClock } from "./hand-clock.ts";

export interface IdleClock extends Clock {
  readonly ofSlack: SlackClock;
  /** `activity` changes whenever something happens, and is null while another process is at work. */
  run(activity: () => string | null): void;
  stop(): void;
}

const stepMs = 250;
/** Longer than the sample cluster takes for a pod. Each look is a turn of the event loop, however late it comes. */
const quiet = { looks: 8, everyMs: 4 };

export function idleClock(): IdleClock {
  const hand = new HandClock(Date.now());
  const ofSlack = manualSlackClock(hand.now());
  let isStopped = false;
  async function run(activity: () => string | null): Promise<void> {
    for (let last: string | null = null, same = 0; !isStopped; await sleep(quiet.everyMs)) {
      const seen = activity();
      same = seen !== null && seen === last ? same + 1 : 0;
      last = seen;
      if (same < quiet.looks) continue;
      same = 0;
      ofSlack.advance(stepMs);
      hand.advance(stepMs);
    }
  }
  return {
    now: () => hand.now(),
    wait: (ms, signal) => (ms <= 0 ? sleep(0) : hand.wait(ms, signal)),
    ofSlack,
    run: (activity) => void run(activity),
    stop: () => {
      isStopped = true;
    },
  };
}
