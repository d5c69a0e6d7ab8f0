// Lets the person edit an object in their editor, until it can be read or they give up.

import { spawn } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { decodeText } from "../../core/text/decode-text.ts";
import { visible } from "../../core/text/visible.ts";
import type { Terminal } from "./terminal.ts";

/** It has two lines with any remark, so that the line numbers in a remark stay right. */
export const header = (remark = "Only what you change is requested."): string =>
  `# ${visible(remark)}\n# *** is a hidden value: leave it as it is, or replace it whole. Save no change to stop.\n`;

/** `read` judges each saved text. A person at a terminal gets its refusal in the editor, as with kubectl. */
export async function editFile<T>(
  file: string,
  terminal: Terminal,
  read: (text: string) => T | Refusal,
): Promise<T | Refusal> {
  const interrupt = terminal.catchInterrupt();
  for (let refused: string | null = null; ;) {
    const failure = await runEditor(file, terminal.env);
    if (failure !== null || interrupt.aborted)
      return refuse("bad-value", `The editor ${failure ?? "was interrupted"}, so nothing was requested.`, "");

    const text = decodeText(await readFile(file));
    if (typeof text !== "string") return refuse("unreadable-file", `The edited file ${text.message}.`, text.hint);

    const body = text.replace(/^(?:#.*\n){0,2}/, "");
    const result = read(header() + body);
    if (!isRefusal(result) || !terminal.isInteractive || body === refused) return result;

    refused = body;
    await writeFile(file, header(`${result.message} ${result.hint}`) + body);
  }
}

/** Returns how it failed, or null. As with git, the variable may have arguments. */
function runEditor(file: string, env: NodeJS.ProcessEnv): Promise<string | null> {
  const isWindows = process.platform === "win32";
  const editor = env.KUBE_EDITOR || env.VISUAL || env.EDITOR || (isWindows ? "notepad" : "vi");
  // The standard output may be a pipe that expects only the result.
  const options = { env, stdio: [0, 2, 2] };
  const child = isWindows
    ? spawn(`${editor} "${file}"`, { ...options, shell: true })
    : spawn("/bin/sh", ["-c", `${editor} "$1"`, "sh", file], options);

  return new Promise((resolve) => {
    child.once("error", ({ message }) => resolve(`did not start (${message})`));
    child.once("exit", (status, signal) => resolve(status === 0 ? null : `“${editor}” ended with ${status ?? signal}`));
  });
}
