// The person's terminal: its size, its raw mode, and the bot's sentences on it.

import type { EventEmitter } from "node:events";
import type { Readable, Writable } from "node:stream";
import type { TerminalSize } from "../../core/ports/pod-terminal.ts";
import { visibleLines } from "../../core/text/visible.ts";

export interface Terminal {
  readonly input: Readable & { readonly isTTY?: boolean; readonly isRaw?: boolean; setRawMode(isRaw: boolean): void };
  readonly output: Screen;
  readonly errors: Screen;
  /** Emits the signals that the process gets. */
  readonly signals: Pick<EventEmitter, "on" | "off">;
}

type Screen = Writable & { readonly columns?: number; readonly rows?: number };

/** Either stream may be redirected, and a terminal that nobody has sized reports 0. */
export function readSize({ output, errors }: Terminal): TerminalSize {
  return { columns: output.columns || errors.columns || 80, rows: output.rows || errors.rows || 24 };
}

/** The text can't control the terminal. In raw mode it starts on a new line, since the cursor may be anywhere. */
export function say({ input, errors }: Terminal, text: string): void {
  const lines = visibleLines(text);
  errors.write(input.isRaw ? `\r\n${lines.replaceAll("\n", "\r\n")}\r\n` : `${lines}\n`);
}

/**
 * A program that is cut off can't reset what it has set. This leaves the second screen, shows the cursor, and turns off
 * colours, mouse reports and bracketed paste. Mode 1047 does not move the cursor, as 1049 would.
 */
const usualModes = "\x1b[?1047l\x1b[?25h\x1b[0m\x1b[?1000l\x1b[?1002l\x1b[?1003l\x1b[?1006l\x1b[?2004l";

export function resetScreen({ output }: Terminal): void {
  if (output.columns !== undefined) output.write(`${usualModes}\r\n`);
}
