// Makes long reads give way to votes. A vote needs many turns of the event loop, and a read would take a slice of each.

import { type Pace, withPace, yieldOneTurn } from "./event-loop.ts";

/** In each period reads run at least as long as they pause, so neither a stuck vote nor a flood of votes starves them. */
const minRunMs = 250;
const maxPauseMs = 250;

let votes = 0;
let period = { startedAt: -Infinity, pausedMs: 0 };
let pause: PromiseWithResolvers<void> | null = null;

const readPace: Pace = {
  // A vote is noticed only between two slices.
  sliceMs: 2,
  async yield() {
    await yieldOneTurn();
    while (votes > 0 && (pause !== null || pauseLeftMs() > 0)) {
      await (pause?.promise ?? pauseReads());
      // Paused reads go on one by one.
      await yieldOneTurn();
    }
  },
};

/** Wherever `read` yields to the event loop, it also waits for the votes under way. */
export const behindVotes = <T>(read: () => Promise<T>): Promise<T> => withPace(readPace, read);

export async function aheadOfReads<T>(vote: () => Promise<T>): Promise<T> {
  votes += 1;
  try {
    return await vote();
  } finally {
    votes -= 1;
    if (votes === 0) pause?.resolve();
  }
}

function pauseLeftMs(): number {
  const now = performance.now();
  if (now - period.startedAt - period.pausedMs >= minRunMs) period = { startedAt: now, pausedMs: 0 };
  return maxPauseMs - period.pausedMs;
}

async function pauseReads(): Promise<void> {
  const startedAt = performance.now();
  pause = Promise.withResolvers();
  const timer = setTimeout(pause.resolve, pauseLeftMs());
  await pause.promise;
  clearTimeout(timer);
  pause = null;
  period.pausedMs += performance.now() - startedAt;
}
