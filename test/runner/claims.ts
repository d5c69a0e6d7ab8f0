// Shares test files out among test processes through a directory, and records there how much CPU time each file took.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const claimOf = (directory: string, file: string): string => join(directory, encodeURIComponent(file));

/** True for the first process that asks. */
export function claimFile(directory: string, file: string): boolean {
  try {
    writeFileSync(claimOf(directory, file), "", { flag: "wx" });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

export function recordCpu(directory: string, file: string, seconds: number): void {
  writeFileSync(claimOf(directory, file), String(seconds));
}

/** Zero for a file that did not end. */
export function readCpu(directory: string, file: string): number {
  const claim = claimOf(directory, file);
  return existsSync(claim) ? Number(readFileSync(claim, "utf8")) : 0;
}

/** CPU time of this process. On Linux it includes the child processes that have ended. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  const own = (user + system) / 1e6;
  if (!existsSync("/proc/self/stat")) return own;
  // cutime and cstime of proc(5), in hundredths of a second.
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return own + (Number(fields[13]) + Number(fields[14])) / 100;
}
