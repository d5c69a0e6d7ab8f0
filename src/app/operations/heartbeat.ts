// Writes the main loop's heartbeat to shared memory, so that another thread can detect a hang.

/** The process's monotonic clock in whole ms. It is the same in all threads, and a clock change does not affect it. */
function monotonicMs(): bigint {
  return process.hrtime.bigint() / 1_000_000n;
}

const intervalMs = 500;

export interface Heartbeat {
  readonly memory: SharedArrayBuffer;
  stop(): void;
}

/** Beats whenever the calling thread's event loop runs its timers. It does not keep the process alive. */
export function startHeartbeat(): Heartbeat {
  const memory = new SharedArrayBuffer(8);
  const lastBeat = new BigInt64Array(memory);
  const beat = (): void => void Atomics.store(lastBeat, 0, monotonicMs());
  beat();
  const timer = setInterval(beat, intervalMs).unref();
  return { memory, stop: () => clearInterval(timer) };
}

/** How long ago the last beat was, in ms; for any thread. */
export function beatAgeMs(memory: SharedArrayBuffer): number {
  return Number(monotonicMs() - Atomics.load(new BigInt64Array(memory), 0));
}
