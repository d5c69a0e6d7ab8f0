// `countersign ops kubectl exec -it …`: a recorded shell through the bot. This file is cheap to import.

import type { LocalContext } from "../../core/ports/terminal.ts";
import { splitShellWords } from "../../core/shells/line.ts";
import type { Credentials } from "../agent/credentials.ts";

export interface ShellCommand {
  /** The line as the person's shell has split it, from `kubectl` or `exec` on. */
  readonly words: readonly string[];
  readonly context: LocalContext | null;
  readonly credentials: Credentials;
  readonly env: NodeJS.ProcessEnv;
}

export const isShellLine = (words: readonly string[]): boolean => splitShellWords(words) !== null;

/** Uses this process's terminal, and prints its own errors. Returns the exit code. */
export async function openShell(command: ShellCommand): Promise<number> {
  const { runShell } = await import("./run.ts");
  return runShell(command, { input: process.stdin, output: process.stdout, errors: process.stderr, signals: process });
}
