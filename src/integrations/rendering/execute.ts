// Runs one program within limits of time, output and memory. They also hold for the Helm that kustomize starts.
import { spawn } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";

export interface ProgramLimits {
  readonly withinMs: number;
  readonly outputBytes: number;
  /** This limit is enforced only on systems with /proc. */
  readonly memoryBytes: number;
}

export function execute(
  program: string,
  args: readonly string[],
  { home, withinMs, outputBytes, memoryBytes }: ProgramLimits & { readonly home: string },
): Promise<{ readonly output: string; readonly error: string | null }> {
  const env = { HOME: home, TMPDIR: home, HELM_NO_PLUGINS: "1" };
  // It gets a process group of its own, so that one signal also ends its children.
  const child = spawn(program, args, { cwd: home, env, detached: true, stdio: ["ignore", "pipe", "pipe"] });
  let [killReason, isOver]: [string | null, boolean] = [null, false];
  const kill = (reason: string): void => {
    if (isOver || killReason !== null || child.pid === undefined) return;
    killReason = reason;
    try {
      process.kill(-child.pid, "SIGKILL");
    } catch {
      // The group has just ended.
    }
  };
  const [output, errors]: [Buffer[], Buffer[]] = [[], []];
  let printed = 0;
  const collect = (chunks: Buffer[]) => (chunk: Buffer) => {
    printed += chunk.length;
    if (printed > outputBytes) kill(`it printed more than ${outputBytes / 1e6} MB`);
    else chunks.push(chunk);
  };
  child.stdout?.on("data", collect(output));
  child.stderr?.on("data", collect(errors));
  const deadline = setTimeout(() => kill(`it took more than ${withinMs / 1_000} s`), withinMs);
  const memoryTimer = setInterval(async () => {
    if ((await usedMemory(String(child.pid))) > memoryBytes)
      kill(`it needed more than ${memoryBytes / 1e6} MB of memory`);
  }, 100);
  return new Promise((resolve) => {
    const end = (status: string | number | null): void => {
      isOver = true;
      clearTimeout(deadline);
      clearInterval(memoryTimer);
      const errorText = /^Error: (.*)/ms.exec(Buffer.concat(errors).toString())?.[1]?.replaceAll(`${home}/`, "");
      const error = killReason ?? (status === 0 ? null : (errorText ?? `it ended with ${status}`));
      resolve({ output: Buffer.concat(output).toString(), error });
    };
    child.on("error", (error: NodeJS.ErrnoException) => end(error.code ?? null));
    child.on("close", (code, signal) => end(signal ?? code));
  });
}

/** In bytes, with that of its children. */
async function usedMemory(pid: string): Promise<number> {
  const read = (file: string) => readFile(`/proc/${pid}/${file}`, "utf8").catch(() => "");
  const threads = await readdir(`/proc/${pid}/task`).catch(() => []);
  const children = (await Promise.all(threads.map((thread) => read(`task/${thread}/children`)))).join(" ");
  const own = Number(/^VmRSS:\s*(\d+)/m.exec(await read("status"))?.[1] ?? 0) * 1_024;
  return (await Promise.all((children.match(/\d+/g) ?? []).map(usedMemory))).reduce((sum, bytes) => sum + bytes, own);
}
