// Turns untrusted text into one redacted line, with an ellipsis if it is cut.
import { redactedStart } from "../secrets/redacted-start.ts";
import { redact } from "../secrets/secrets.ts";

export function oneLine(text: string, maxLength: number): string {
  const { start, isWhole } = redactedStart(text, maxLength, flatten);
  return (isWhole && start.length <= maxLength ? start : `${start.slice(0, maxLength - 1)}…`).toWellFormed();
}

function flatten(text: string): string {
  return redact(text)
    .replaceAll(/[\s\p{Cc}]+/gu, " ")
    .trim();
}
