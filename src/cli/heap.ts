// Sizes the bot's heap from the container's memory limit. Node takes these sizes only as flags, when it starts.
// A parent process that passes the flags would take 45 MB, so the program replaces its own process. The compile cache
// is code, so it is stored beside the program and not in the temporary directory.
import { totalmem } from "node:os";

const mebibyte = 1024 * 1024;
const oldSpace = "--max-old-space-size";
const semiSpace = "--max-semi-space-size";
const initialOldSpace = "--initial-old-space-size";

/** From 2 GiB on, V8 lets a heap grow to four times its live size before it collects; below, to twice at most. */
const defaultHeapMb = 1_536;

/**
 * A growing heap is first collected in full at this size. V8 alone collects at a multiple of what the last collection left,
 * which varies, and keeps the pages of its largest heap so far: resident memory then creeps up under a steady load.
 */
const firstCollectionMb = 128;

/** The memory for Node itself, the young generation and the threads. */
const nonHeapMb = 128;

/**
 * After glibc has freed one large block, it lets each thread keep twice that size of free memory, such as the 15 MB
 * with which V8 optimizes the HTTP parser. Fixed thresholds turn that off. glibc reads them only when a process starts.
 */
const mallocDefaults: NodeJS.ProcessEnv = {
  MALLOC_MMAP_THRESHOLD_: String(mebibyte),
  MALLOC_TRIM_THRESHOLD_: String(mebibyte),
};

/** A `check` may run in the container of a bot, and must rather run out of heap than get both killed. */
export type HeapUser = "bot" | "check";

/** Returns null for a command that keeps Node's own sizes. */
export function findHeapUser([command, ...words]: readonly string[]): HeapUser | null {
  if (command === "start") return "bot";
  return command === "doctor" && words.includes("--workloads") ? "check" : null;
}

function heapSizes(limitMb: number | null, user: HeapUser): readonly [oldMb: number, semiMb: number] {
  if (user === "check") return [limitMb === null ? defaultHeapMb : Math.floor(Math.max(limitMb / 4, 128)), 8];
  const oldMb =
    limitMb === null ? defaultHeapMb : Math.floor(Math.max(limitMb / 2, Math.min(limitMb * 0.75, limitMb - nonHeapMb)));
  // A larger young generation is collected less often, and takes up to three times this size.
  const semiMb = limitMb === null || limitMb >= 1_024 ? 32 : 16;
  return [oldMb, semiMb];
}

/** Returns the heap flags that are not set yet. `limitBytes` is null outside a container with a limit. */
export function heapFlags(limitBytes: number | null, existingFlags: string, user: HeapUser = "bot"): readonly string[] {
  const [oldMb, semiMb] = heapSizes(limitBytes === null ? null : limitBytes / mebibyte, user);
  const isUnset = (flag: string) =>
    ![flag, "--max-heap-size"].some((name) => existingFlags.replaceAll("_", "-").includes(name));

  // V8 starts to collect when one more young generation would not fit.
  const initialMb = firstCollectionMb + semiMb;
  const hasRoom = user === "bot" && isUnset(oldSpace) && oldMb >= 2 * initialMb;

  return [
    ...(isUnset(oldSpace) ? [`${oldSpace}=${oldMb}`] : []),
    ...(isUnset(semiSpace) ? [`${semiSpace}=${semiMb}`] : []),
    ...(hasRoom && isUnset(initialOldSpace) ? [`${initialOldSpace}=${initialMb}`] : []),
  ];
}

/** Returns the flags that this process lacks. The operator's own flags, also those in NODE_OPTIONS, are kept. */
function missingHeapFlags(env: NodeJS.ProcessEnv, user: HeapUser): readonly string[] {
  // Without a limit, this is 0 or a number larger than the machine's memory.
  const limit = process.constrainedMemory();
  const existingFlags = [...process.execArgv, env.NODE_OPTIONS ?? ""].join(" ");
  return heapFlags(limit > 0 && limit < totalmem() ? limit : null, existingFlags, user);
}

/**
 * Replaces this process with a Node that has the flags; its id and its standard streams stay. Returns if none is
 * missing, on Windows, which can't do that, and where a parent's message channel or a named descriptor would be lost.
 */
export function restartWithHeapFlags(env: NodeJS.ProcessEnv, user: HeapUser): void {
  const flags = missingHeapFlags(env, user);
  if (flags.length === 0 || process.platform === "win32" || process.channel !== undefined) return;
  if (/\/(dev|proc\/self)\/fd\//.test([...process.argv, ...Object.values(env)].join(" "))) return;
  const argv = [process.execPath, ...flags, ...process.execArgv, ...process.argv.slice(1)];
  process.execve?.(process.execPath, argv, { ...mallocDefaults, ...env });
}

/**
 * Clears the flags; the main heap keeps its size. While they are set, V8 ignores the `resourceLimits` of the threads that
 * parse untrusted input, and rejects code that was compiled under other sizes.
 */
export async function clearHeapFlags(): Promise<void> {
  const { setFlagsFromString } = await import("node:v8");
  for (const flag of [oldSpace, semiSpace, initialOldSpace]) setFlagsFromString(`${flag}=0`);
}
