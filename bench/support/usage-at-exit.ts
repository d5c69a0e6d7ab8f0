// Loaded before a measured command: prints its CPU time and peak memory as the last line of its standard error.
import { existsSync, readFileSync, writeSync } from "node:fs";

process.once("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  // On Linux maxRSS starts at the parent's size.
  const status = existsSync("/proc/self/status") ? readFileSync("/proc/self/status", "utf8") : "";
  const peakKib = Number(/VmHWM:\s*(\d+)/.exec(status)?.[1] ?? maxRSS);
  writeSync(2, `\n${JSON.stringify({ cpuMs: (userCPUTime + systemCPUTime) / 1e3, peakMb: peakKib * 1.024e-3 })}\n`);
});
