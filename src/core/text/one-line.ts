// Turns untrusted text into one redacted line, with an ellipsis if it is cut.
import { redactedStart } from "../secrets/redacted-start.ts";
import { redact } from "../secrets/secrets.ts";

export function oneLine(text: string, most: number): string {
  const { start, isWhole } = redactedStart(text, most, flatten);
  return (isWhole && start.length <= most ? start : `${start.slice(0, most - 1)}…`).toWellFormed();
}

function flatten(text: string): string {
  return redact(text)
    .replaceAll(/[\s\p{Cc}]+/gu, " ")
    .trim();
}
