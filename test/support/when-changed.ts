// Skips the rounds of a fake controller in which it would find nothing to do. Each round reads every app over HTTP.

/** Retries and sync windows go by the time, so a round also runs this long after the last. */
const maxPauseMs = 1_000;

/** `readState` gives what a round depends on, as JSON. A round that throws is not skipped the next time. */
export function whenChanged(round: () => Promise<unknown>, readState: () => unknown): () => Promise<void> {
  let last = { state: "", at: 0 };
  return async () => {
    const state = JSON.stringify(readState());
    if (state === last.state && performance.now() - last.at < maxPauseMs) return;
    await round();
    last = { state, at: performance.now() };
  };
}
