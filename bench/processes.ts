// Reads the CPU time and the peak memory of other processes from Linux's /proc.
import { readdirSync, readFileSync } from "node:fs";

/** Linux counts in hundredths of a second for whoever reads /proc. */
const microsPerTick = 10_000;

/** A process and its children. */
export function familyOf(pid: number): readonly number[] {
  const all = readdirSync("/proc").map(Number).filter(Number.isInteger);
  return [pid, ...all.filter((one) => parentOf(one) === pid)];
}

export const parentOf = (pid: number): number | null => statOf(pid)?.parent ?? null;

/** Of a process and its children, also those that have ended. */
export function treeCpuMicros(pid: number): number {
  return familyOf(pid).reduce((sum, one) => sum + (statOf(one)?.ticks ?? 0), 0) * microsPerTick;
}

export function peakBytesOf(pid: number): number {
  return Number(/VmHWM:\s*(\d+)/.exec(read(pid, "status") ?? "")?.[1] ?? 0) * 1_024;
}

/** proc(5): fields after the name in parentheses. */
function statOf(pid: number): { readonly parent: number; readonly ticks: number } | null {
  const text = read(pid, "stat");
  if (text === null) return null;
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const at = (field: number): number => Number(fields[field - 3]);
  return { parent: at(4), ticks: at(14) + at(15) + at(16) + at(17) };
}

/** Null when the process is gone. */
function read(pid: number, file: string): string | null {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return null;
  }
}
