// Turns untrusted text into one redacted line, with an ellipsis if it is cut.
import { redactedStart } from "../secrets/redacted-start.ts";
import { redact, redactLog } from "../secrets/secrets.ts";

/** For text from outside, which may quote a log. */
export const oneLine = (text: string, maxLength: number): string => toLine(text, maxLength, redactLog);

/** For what a person typed, and for the bot's own records, which may quote a command. */
export const typedLine = (text: string, maxLength: number): string => toLine(text, maxLength, redact);

function toLine(text: string, maxLength: number, hide: (text: string) => string): string {
  const { start, isWhole } = redactedStart(text, maxLength, (part) => flatten(hide(part)));
  return (isWhole && start.length <= maxLength ? start : `${start.slice(0, maxLength - 1)}…`).toWellFormed();
}

const flatten = (text: string): string => text.replaceAll(/[\s\p{Cc}]+/gu, " ").trim();
