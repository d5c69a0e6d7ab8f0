// The clock of the local Slack in tests. In a `*.test.ts`, a busy machine makes no acknowledgement late and no trigger expire.
import { systemClock as realSlackClock, type Clock as SlackClock } from "../../demo/slack/clock.ts";
import { afterRunningFor } from "../../demo/slack/running-time.ts";
import { isDefaultSuite, JumpClock, untilTimersFired } from "./jump-clock.ts";

/** Slack gives up on an acknowledgement only once the bot has nothing left to do. */
const idleSlackClock: SlackClock = {
  now: realSlackClock.now,
  after(delayMs, run) {
    let isCancelled = false;
    const cancel = afterRunningFor(delayMs, () => void untilTimersFired().then(() => isCancelled || run()));
    return () => {
      isCancelled = true;
      cancel();
    };
  },
};

export const slackClock: SlackClock = isDefaultSuite ? idleSlackClock : realSlackClock;

/** For `startDemo`. On real time, a busy machine would make its bot time out on the fakes in the same process. */
export const demoClocks = () => ({ slackClock, ...(isDefaultSuite && { clock: new JumpClock() }) });
