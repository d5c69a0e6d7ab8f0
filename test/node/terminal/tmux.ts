// A person's terminal: bash in a tmux server of its own.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { until } from "../../cluster/until.ts";

export function openTmux(t: TestContext, { cwd, env }: { cwd: string; env: NodeJS.ProcessEnv }) {
  const server = ["-u", "-f", "/dev/null", "-S", join(cwd, "tmux.socket")];
  const tmux = (...words: string[]) => execFileSync("tmux", [...server, ...words], { cwd, env, encoding: "utf8" });
  tmux("new-session", "-d", "-x", "160", "-y", "50", "PS1='[$?] laptop$ ' bash --norc");
  t.after(() => spawnSync("tmux", [...server, "kill-server"]));

  /** With what has scrolled off, and with wrapped lines joined. */
  const screen = () => tmux("capture-pane", "-p", "-J", "-S", "-").replaceAll(/ +$/gm, "").trimEnd();

  function type(line: string): void {
    tmux("send-keys", "-l", line);
    tmux("send-keys", "Enter");
  }

  async function shows(pattern: RegExp, withinMs = 90_000): Promise<RegExpExecArray> {
    return until({ what: `${pattern} in the terminal`, withinMs, everyMs: 200 }, async () => {
      const text = screen();
      return pattern.exec(text) ?? assert.fail(text);
    });
  }

  /** Types a line into an empty screen of the person's own shell. */
  async function start(line: string): Promise<void> {
    console.log(screen().replace(/^/gm, "  | "));
    type("clear");
    await shows(/^\[0\] laptop\$$/);
    tmux("clear-history");
    type(line);
  }

  return {
    screen,
    type,
    shows,
    start,
    press: (...keys: string[]) => tmux("send-keys", ...keys),
    resize: (columns: number, rows: number) => tmux("resize-window", "-x", `${columns}`, "-y", `${rows}`),
    exitCode: async () => Number((await shows(/\[(\d+)\] laptop\$$/))[1]),
  };
}
