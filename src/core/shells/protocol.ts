// What a terminal and the bot say to each other over a shell's WebSocket.
// Binary messages are the shell's input and output. Text messages are the JSON objects of this file.

import { mcpPath } from "../config/agent-oauth.ts";
import { at, type Json, listAt, textAt } from "../json/json.ts";
import { jsonLimits, tryJson } from "../json/read-json.ts";
import type { TerminalSize } from "../ports/pod-terminal.ts";
import type { LocalContext } from "../ports/terminal.ts";

/** Below the path for agents, so that an ingress that passes that one passes this one too. */
export const shellPath = `${mcpPath}/shell`;
export const shellProtocol = "v1.shell.countersign.dev";

/** For a message in either direction. */
export const maxMessageBytes = 64 * 1_024;
/** Each side pings this often, so the other can tell a quiet shell from a lost connection. */
export const pingEverySeconds = 2;

export interface TypedLine {
  readonly words: readonly string[];
  readonly context: LocalContext | null;
}

export type TerminalMessage =
  /** The first message, and only that. */
  | ({ readonly type: "open"; readonly size: TerminalSize } & TypedLine)
  | { readonly type: "resize"; readonly size: TerminalSize };

export type BotMessage =
  | { readonly type: "notice"; readonly text: string }
  /** From now on the command may be sent at any moment. */
  | { readonly type: "code"; readonly text: string }
  /** Input counts from now on. */
  | { readonly type: "opened"; readonly text: string }
  | LastMessage;

export type LastMessage =
  | { readonly type: "exited"; readonly exitCode: number }
  /** `refused`: no shell was opened. `cut`: its command was sent, and no exit was seen. `retry`: the terminal may connect again. */
  | { readonly type: "refused" | "cut" | "retry"; readonly text: string };

export function readTerminalMessage(text: string): TerminalMessage | null {
  const message = tryJson(text, jsonLimits.usual);
  const type = textAt(message, "type");
  const columns = wholeNumber(at(message, "size", "columns"), 1, 9_999);
  const rows = wholeNumber(at(message, "size", "rows"), 1, 9_999);
  if (columns === null || rows === null) return null;

  const size = { columns, rows };
  if (type === "resize") return { type, size };

  const words = listAt(message, "words");
  if (type !== "open" || !words.every((word) => typeof word === "string")) return null;

  const name = textAt(message, "context", "name");
  const context = name === "" ? null : { name, namespace: textAt(message, "context", "namespace") || null };
  return { type, words, context, size };
}

export function readBotMessage(text: string): BotMessage | null {
  const message = tryJson(text, jsonLimits.usual);
  const type = textAt(message, "type");

  if (type === "exited") {
    const exitCode = wholeNumber(at(message, "exitCode"), -(2 ** 31), 2 ** 32);
    return exitCode === null ? null : { type, exitCode };
  }

  const withText = (["notice", "code", "opened", "refused", "cut", "retry"] as const).find((known) => known === type);
  return withText === undefined ? null : { type: withText, text: textAt(message, "text") };
}

function wholeNumber(value: Json | undefined, min: number, max: number): number | null {
  return typeof value === "number" && Number.isInteger(value) && value >= min && value <= max ? value : null;
}
