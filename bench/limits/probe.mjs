// Loaded into the measured program. Plain JavaScript, since stripping types would add to the memory that it reports.
import { existsSync, readFileSync } from "node:fs";
import { isMainThread } from "node:worker_threads";

const cpuMs = () => {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
};

/** On Linux `maxRSS` starts at the size of the parent. */
const peakKb = () =>
  existsSync("/proc/self/status")
    ? Number(/VmHWM:\s*(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))[1])
    : process.resourceUsage().maxRSS;

if (isMainThread) {
  let [tickedAt, holdMs] = [cpuMs(), 0];
  const tick = () => {
    const now = cpuMs();
    [tickedAt, holdMs] = [now, Math.max(holdMs, now - tickedAt)];
  };
  setInterval(tick, 2).unref();
  process.on("message", () => {
    tick();
    process.send({ holdMs, peakMi: peakKb() / 1_024 });
    holdMs = 0;
  });
  process.once("disconnect", () => process.exit());
}
