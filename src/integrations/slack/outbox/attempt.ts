// Limits how long one attempt to send a message takes. A slow search for an earlier post does not use up that time.
import { withTimeout } from "../../../core/async/timeout.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { Api } from "../clients.ts";

const sendMs = 15_000;
/**
 * How long a row is claimed: long enough for a call that began within `sendMs` to end. The rows of a killed replica
 * wait this long, unless the bot runs as a single process.
 */
export const claimMs = 25_000;
/** While listings have taken less than this in all, the attempt goes on with the time that it has left. */
const slowMs = 3_000;

export interface Attempt {
  /** Throws after the deadline: the next process to claim the row checks what has arrived, and nothing may arrive later. */
  checkDeadline(): null;
  /** The API for listing messages. Throws if another process took the row during a slow call. */
  readonly listings: Api;
  /** Settles as the work does, or rejects at the deadline. */
  limit<T extends object>(work: Promise<T>): Promise<T>;
}

/** Call it right after the row is claimed. `claimAgain` resolves to whether no other process can have sent it since. */
export function startAttempt(clock: Clock, api: Api, claimAgain: () => Promise<boolean>): Attempt {
  let deadline = clock.now() + sendMs;
  let listing: Promise<unknown> | null = null;
  let listedMs = 0;
  let isGivenUp = false;

  function checkDeadline(): null {
    if (!isGivenUp && clock.now() < deadline) return null;
    throw new Error("sending took too long");
  }

  const list: Api["call"] = async (method, args) => {
    checkDeadline();
    const startedAt = clock.now();
    const page = await api.call(method, args);
    const at = clock.now();
    listedMs += at - startedAt;
    if (listedMs < slowMs) return page;
    if (!(await claimAgain())) throw new Error("another process may have sent the message");
    deadline = at + sendMs;
    return page;
  };

  return {
    checkDeadline,
    listings: {
      call: (method, args) => {
        const page = list(method, args);
        listing = page.catch(() => undefined);
        return page;
      },
    },
    limit: async (work) => {
      for (let [leftMs, waitedFor] = [sendMs, deadline]; ; [leftMs, waitedFor] = [deadline - clock.now(), deadline]) {
        const done = await withTimeout(clock, Math.max(0, leftMs), work, () => null);
        if (done !== null) return done;
        // A listing has a time limit of its own.
        await listing;
        isGivenUp = deadline === waitedFor;
        if (isGivenUp) checkDeadline();
      }
    },
  };
}
