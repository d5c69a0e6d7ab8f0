// Reads a file named on the command line; `-` is the standard input.
import { readFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { type Refusal, refuse } from "../core/refusal.ts";
import { decodeText } from "../core/text/decode-text.ts";

export async function readInput(file: string): Promise<string | Refusal> {
  const isStdin = file === "-";
  const text = decodeText(isStdin ? await buffer(process.stdin) : await readFile(file));
  if (typeof text === "string") return text;
  return refuse("unreadable-file", `${isStdin ? "The standard input" : file} ${text.message}.`, text.hint);
}
