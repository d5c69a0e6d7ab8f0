// Runs a shell command in a real pseudo-terminal, by util-linux's `script`, and types into it.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { stripVTControlCharacters } from "node:util";
import { pause } from "./pause.ts";
import type { Teardown } from "./test-env.ts";

export const keys = { enter: "\r", down: "\u001b[B", tab: "\t", space: " ", interrupt: "\u0003" } as const;

export interface Terminal {
  /** All that was shown, without colours and cursor moves. */
  screen(): string;
  /** Waits until the text appears after the last one that was waited for. */
  waitFor(text: string): Promise<void>;
  /** Waits for the question, and types. */
  answer(question: string, ...typed: readonly string[]): Promise<void>;
  readonly exitCode: Promise<number | null>;
}

export function startTerminal(
  t: Teardown,
  command: string,
  options: { cwd: string; env: NodeJS.ProcessEnv },
): Terminal {
  const child = spawn("script", ["-qefc", `stty cols 200 rows 50; echo "pid $$"; exec ${command}`, "/dev/null"], {
    cwd: options.cwd,
    env: { ...options.env, TERM: "xterm-256color", SHELL: "/bin/sh" },
  });
  const exitCode = once(child, "close").then(() => child.exitCode);
  let raw = "";
  // The bot takes a closed terminal's SIGHUP for a reload, and would live on.
  t.after(async () => {
    const pid = /pid (\d+)/.exec(raw)?.[1];
    if (child.exitCode === null && pid !== undefined) spawnSync("kill", ["-KILL", pid]);
    child.kill("SIGKILL");
  });
  let seenTo = 0;
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    raw += text;
  });
  const screen = (): string => stripVTControlCharacters(raw).replaceAll("\r", "");
  const waitFor = async (text: string): Promise<void> => {
    const deadline = Date.now() + 120_000;
    while (!screen().includes(text, seenTo)) {
      if (child.stdout.readableEnded || Date.now() > deadline)
        throw new Error(`“${text}” did not appear:\n${screen()}`);
      await pause();
    }
    seenTo = screen().indexOf(text, seenTo) + text.length;
  };
  return {
    screen,
    waitFor,
    exitCode,
    async answer(question, ...typed) {
      await waitFor(question);
      for (const text of typed) child.stdin.write(text);
    },
  };
}
