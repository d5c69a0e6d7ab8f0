// Starts the runner's child processes, and ends them with all their descendants when the runner is stopped.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { constants, getPriority, setPriority } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

export interface ChildOptions {
  readonly env: NodeJS.ProcessEnv;
  /** Takes standard output and error. Without it they go where the runner's go. */
  readonly logFile?: string;
  /** As for `nice`. By default the runner's own. */
  readonly niceness?: number;
}

interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
}

/** How long processes have to clean up between SIGTERM and SIGKILL. */
const graceMs = 3_000;

const running = new Set<number>();
let isStopping = false;

/** Resolves with the exit code, 128 + N after signal N. Never resolves once the runner is stopping. */
export async function runChild(program: string, args: readonly string[], options: ChildOptions): Promise<number> {
  if (isStopping) return new Promise(() => undefined);
  const output = options.logFile === undefined ? "inherit" : openSync(options.logFile, "a");
  // A process group of its own holds also those descendants whose parent has died.
  const child = spawn(program, args, { stdio: ["ignore", output, output], env: options.env, detached: true });
  if (output !== "inherit") closeSync(output);
  const { pid } = child;
  if (pid !== undefined) running.add(pid);
  const { niceness = getPriority() } = options;
  if (pid !== undefined && niceness > 0) lowerPriority(pid, niceness);
  const [code, signal] = (await once(child, "exit")) as [number | null, NodeJS.Signals];
  if (isStopping) return new Promise(() => undefined);
  if (pid !== undefined && running.delete(pid)) send(-pid, "SIGKILL");
  return code ?? 128 + constants.signals[signal];
}

/** Linux shares the cores among sessions first, and each child has a session of its own. So that gets the niceness too. */
function lowerPriority(pid: number, niceness: number): void {
  try {
    setPriority(pid, niceness);
    writeFileSync(`/proc/${pid}/autogroup`, String(niceness), { flag: "r+" });
  } catch {
    // The child has ended, or the system has no such setting or refuses it. The run is then only slower.
  }
}

/** From now on a signal, or a fault of the runner, ends all children before this process exits. */
export function stopChildrenOnExit(): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.on(signal, () => {
      if (!isStopping) void stopChildren().finally(() => process.exit(128 + constants.signals[signal]));
    });
  process.on("exit", () => {
    for (const pid of running.size === 0 ? [] : familyOf([...running])) send(pid, "SIGKILL");
  });
}

async function stopChildren(): Promise<void> {
  isStopping = true;
  let family = familyOf([...running]);
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    for (const pid of family) send(pid, signal);
    for (const end = Date.now() + graceMs; family.length > 0 && Date.now() < end; await sleep(50))
      family = familyOf([...running, ...family]);
  }
  running.clear();
}

/** Those of `roots` that live, the members of their process groups, and all their descendants. */
function familyOf(roots: readonly number[]): readonly number[] {
  const all = listProcesses();
  const family = new Set(roots);
  for (const member of family)
    for (const { pid, parent, group } of all) if (parent === member || group === member) family.add(pid);
  return all.map(({ pid }) => pid).filter((pid) => family.has(pid));
}

/** Without zombies. A small container has no `ps`, and macOS has no /proc. */
function listProcesses(): readonly ProcessEntry[] {
  const rows = existsSync("/proc/self/stat")
    ? readdirSync("/proc").flatMap(readProcessRow)
    : execFileSync("ps", ["-A", "-o", "pid=,state=,ppid=,pgid="], { encoding: "utf8" }).trim().split("\n");
  return rows
    .map((row) => row.trim().split(/\s+/))
    .filter(([, state]) => state?.startsWith("Z") === false)
    .map(([pid, , parent, group]) => ({ pid: Number(pid), parent: Number(parent), group: Number(group) }));
}

function readProcessRow(name: string): readonly string[] {
  if (!/^\d+$/.test(name)) return [];
  try {
    return [`${name} ${readFileSync(`/proc/${name}/stat`, "utf8").split(") ").at(-1)}`];
  } catch {
    return []; // It ended after the directory was read.
  }
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    // macOS answers EPERM for a group of zombies.
    if (!["ESRCH", "EPERM"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}
