// Runs an exec plugin: without a shell, with a deadline, and with a limit on its output.
import { spawn } from "node:child_process";
import type { Clock } from "../../../core/ports/clock.ts";
import { CredentialError } from "../../cloud/index.ts";

export interface Program {
  /** An absolute path. */
  readonly command: string;
  readonly args: readonly string[];
  /** The whole environment. */
  readonly env: Readonly<Record<string, string>>;
  /** A person started it, so it may prompt them and has no deadline. This is never true for the bot. */
  readonly hasTerminal?: boolean;
}

const deadlineMs = 30_000;
const maxBytes = 2 ** 20;

/** Returns its standard output. Its standard error is never read, since it may hold a credential too. */
export async function runPlugin(
  { command, args, env, hasTerminal = false }: Program,
  clock: Clock,
  closed: AbortSignal,
): Promise<string> {
  if (closed.aborted) throw pluginError(command, "was not run, because the connection is closed");
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const terminal = hasTerminal ? "inherit" : "ignore";
  // It gets its own process group, so that its child processes can be killed with it. A program with a terminal would
  // lose it that way.
  const child = spawn(command, args, { env, stdio: [terminal, "pipe", terminal], detached: !hasTerminal });
  const stop = (why: string): void => {
    reject(pluginError(command, why));
    child.stdout.destroy();
    if (hasTerminal) child.kill("SIGKILL");
    else killGroup(child.pid);
  };
  const onClose = (): void => stop("was stopped, because the connection was closed");
  const chunks: Buffer[] = [];
  let size = 0;
  child.on("error", ({ code }: NodeJS.ErrnoException) => reject(pluginError(command, `can't be started (${code})`)));
  child.on("close", (code, signal) => {
    if (code === 0) resolve(Buffer.concat(chunks).toString());
    else reject(pluginError(command, `ended with ${signal ?? `exit code ${code}`}`));
  });
  // There is no pipe if the process has run out of file descriptors.
  child.stdout?.on("data", (chunk: Buffer) => {
    size += chunk.length;
    if (size > maxBytes) stop("wrote more than 1 MiB");
    else chunks.push(chunk);
  });
  const finished = new AbortController();
  void clock.wait(deadlineMs, finished.signal).then(() => {
    if (!finished.signal.aborted && !hasTerminal) stop(`did not end within ${deadlineMs / 1000} s`);
  });
  closed.addEventListener("abort", onClose);
  process.once("exit", onClose);
  return await promise.finally(() => {
    finished.abort();
    closed.removeEventListener("abort", onClose);
    process.off("exit", onClose);
  });
}

export function pluginError(command: string, why: string): CredentialError {
  return new CredentialError(
    `the exec plugin ${command} ${why}. Its output is not shown, because it may hold a credential. To see it, use kubectl with the same kubeconfig`,
  );
}

function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch {
    // All processes of the group have already ended.
  }
}
