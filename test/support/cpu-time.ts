// Measures the CPU time that a function takes on this thread.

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
