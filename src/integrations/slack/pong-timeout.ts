// Keeps a Slack socket open through a stall of this process, by not counting the stall toward the pong timeout.

/** Slack itself waits three seconds for an answer, so more would be lost on a dead socket. */
export const pongWithinMs = 3_000;
/** The SDK pings, and compares the time of the last pong with its clock, three times within the timeout. */
const checkEveryMs = pongWithinMs / 3;
const lastPong = "lastPongReceivedTimestamp";

/**
 * After a stall the SDK checks before it reads the pongs that came meanwhile. It would close all sockets at once, and Slack repeats no
 * command. It has no option for this, so its private field is moved on by the time that its check came late.
 */
export function ignoreStalls(sdkSocket: object): void {
  let pongAt: unknown = Reflect.get(sdkSocket, lastPong);
  let checkedAt = Date.now();
  Object.defineProperty(sdkSocket, lastPong, {
    set(at: unknown) {
      pongAt = at;
    },
    get() {
      const now = Date.now();
      const lateMs = Math.max(0, now - checkedAt - checkEveryMs);
      checkedAt = now;
      if (typeof pongAt === "number") pongAt = Math.min(now, pongAt + lateMs);
      return pongAt;
    },
  });
}
