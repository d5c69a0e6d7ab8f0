// Measures the CPU time that a function takes. Unlike wall time, it does not grow while other processes run.

/** Milliseconds, the best of five: other work on the machine and the first run do not count. */
export function threadCpuMs(what: () => unknown): number {
  const runs = Array.from({ length: 5 }, () => {
    const before = process.threadCpuUsage();
    what();
    const { user, system } = process.threadCpuUsage(before);
    return (user + system) / 1_000;
  });
  return Math.min(...runs);
}

/** Milliseconds of all threads, in one run: for work that is awaited, or too long to repeat. */
export async function processCpuMs(what: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await what();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}
