// Redacts a log or an output of many lines, which may begin inside a private key.
import { redactLog } from "./secrets.ts";

export type Redact = (text: string) => string;

export const redactOutput: Redact = (text) => hideKeyEnds(redactLog(text));

const keyEnd = /-----END [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)?-----/;

/** An end marker that redaction left has lost its header, as in the output of `tail`. The key stands before it. */
function hideKeyEnds(text: string): string {
  const parts = text.split(keyEnd);
  return parts.map((part, index) => (index === parts.length - 1 ? part : hideKeyLines(part))).join("");
}

/** A log may put a prefix before each line of the key, so only the ends of the lines are tested. */
function hideKeyLines(before: string): string {
  const lines = before.split("\n");
  const isKeyLine = (line: string, index: number): boolean =>
    index === 0 || index >= lines.length - 3 || /[A-Za-z0-9+/=]{40}/.test(line.slice(-80));
  const last = lines.findLastIndex((line, index) => !isKeyLine(line, index));
  return [...lines.slice(0, last + 1), "[redacted: private key]"].join("\n");
}
