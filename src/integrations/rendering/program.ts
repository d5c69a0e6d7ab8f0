// Runs `kustomize` or `helm` on a copy of the inputs, with nothing of the bot's environment, and within limits.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import { delimiter, dirname, isAbsolute, join } from "node:path";
import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { safeError } from "./error-text.ts";
import { cannotRender } from "./refused.ts";

export type Program = "kustomize" | "helm";
/** File contents by their paths in the program's working directory. */
export type Copies = Map<string, string | Buffer>;
export type RunProgram = (program: Program, args: readonly string[], files: Copies) => Promise<string>;

export interface ProgramLimits {
  readonly withinMs: number;
  readonly outputBytes: number;
  /** This limit is enforced only on systems with /proc. */
  readonly memoryBytes: number;
}

const defaultLimits: ProgramLimits = { withinMs: 120_000, outputBytes: 50_000_000, memoryBytes: 1_000_000_000 };
const maxCopiedBytes = 100_000_000;
const prefix = "countersign-render-";

export function findProgram(program: Program, searchPath: string): string | null {
  const files = searchPath.split(delimiter).map((directory) => join(directory, program));
  return files.find((file) => isAbsolute(file) && existsSync(file)) ?? null;
}

export function addCopy(files: Copies, path: string, data: string | Buffer): void {
  const bytes = (copiedBytes.get(files) ?? 0) + data.length;
  if (bytes > maxCopiedBytes) throw cannotRender(`its files have more than ${maxCopiedBytes / 1e6} MB`);
  copiedBytes.set(files.set(path, data), bytes);
}

const copiedBytes = new WeakMap<Copies, number>();

export function programRunner(searchPath: string, overrides: Partial<ProgramLimits> = {}): RunProgram {
  const limits = { ...defaultLimits, ...overrides };
  const runLimited = limitConcurrency(Math.min(availableParallelism(), 4));
  return (program, args, files) =>
    runLimited(async () => {
      const path = findProgram(program, searchPath);
      const installHint = `The bot's admin must install ${program}, or use the bot's image: see docs/use/delivery/rendering.md.`;
      if (path === null) throw cannotRender(`the ${program} program is not on its PATH`, installHint);
      const { output, error } = await withTempFolder(files, (home) => execute(path, args, { ...limits, home }));
      if (error === null) return output;
      throw cannotRender(
        `${program} failed: ${await safeError(error, files)}`,
        "Fix the app in Git, then send the command again.",
      );
    });
}

function limitConcurrency(slots: number): <T>(work: () => Promise<T>) => Promise<T> {
  const waiting: (() => void)[] = [];
  let free = slots;
  return async (work) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  };
}

let cleanup: Promise<void> | undefined;

async function withTempFolder<T>(files: Copies, use: (home: string) => Promise<T>): Promise<T> {
  cleanup ??= removeLeftovers();
  await cleanup;
  const home = await mkdtemp(join(tmpdir(), `${prefix}${process.pid}-`));
  try {
    for (const folder of new Set([...files.keys()].map(dirname))) await mkdir(join(home, folder), { recursive: true });
    await mapConcurrently([...files], 4, ([name, data]) => writeFile(join(home, name), data));
    return await use(home);
  } finally {
    await rm(home, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Runs before this process makes its first folder. In a container, the previous process had the same pid. */
async function removeLeftovers(): Promise<void> {
  for (const name of await readdir(tmpdir()).catch(() => [])) {
    const pid = name.startsWith(prefix) ? Number.parseInt(name.slice(prefix.length), 10) : 0;
    if (pid > 0 && (pid === process.pid || !isAlive(pid)))
      await rm(join(tmpdir(), name), { recursive: true, force: true }).catch(() => undefined);
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}

function execute(
  program: string,
  args: readonly string[],
  { home, withinMs, outputBytes, memoryBytes }: ProgramLimits & { readonly home: string },
): Promise<{ readonly output: string; readonly error: string | null }> {
  const env = { HOME: home, TMPDIR: home, HELM_NO_PLUGINS: "1" };
  const options = { cwd: home, env, timeout: withinMs, killSignal: "SIGKILL", maxBuffer: outputBytes } as const;
  return new Promise((resolve) => {
    let killReason = `it took more than ${withinMs / 1_000} s`;
    const child = execFile(program, args, options, (failure, output, errors) => {
      clearInterval(memoryTimer);
      if (failure?.code === "ERR_CHILD_PROCESS_STDIO_MAXBUFFER")
        killReason = `it printed more than ${outputBytes / 1e6} MB`;
      const errorText = /^Error: (.*)/ms.exec(errors)?.[1]?.replaceAll(`${home}/`, "");
      const error = child.killed ? killReason : (errorText ?? `it ended with ${failure?.signal ?? failure?.code}`);
      resolve({ output, error: failure === null ? null : error });
    });
    child.stdin?.on("error", () => undefined).end();
    const memoryTimer = setInterval(async () => {
      const status = await readFile(`/proc/${child.pid}/status`, "utf8").catch(() => "");
      if (Number(/^VmRSS:\s*(\d+)/m.exec(status)?.[1] ?? 0) * 1_024 <= memoryBytes) return;
      killReason = `it needed more than ${memoryBytes / 1e6} MB of memory`;
      child.kill("SIGKILL");
    }, 100);
  });
}
