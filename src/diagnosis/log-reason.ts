// Extracts from a program's log one short sentence about why it exited.

import { redact } from "../core/secrets/secrets.ts";
import { findLogError } from "../core/text/log-error.ts";
import { readLogLine } from "../core/text/log-line.ts";
import { withoutColours } from "../core/text/without-colours.ts";
import { redactAndShorten } from "./brief.ts";

/** The fields of evidence that quotes a log. */
export const quoteLog = (logged: string): { message: string; logged: string } => ({
  message: `Its log says: ${logged}`,
  logged,
});
/** In a headline, this leads to a last line that may be no error. */
export const lastWordsPreface = " after it logged";

/** Spark names a misspelt column and the right ones in about 200 characters. */
const maxReasonLength = 240;
/** This is far longer than all wrappers and the reason together, so a secret that is cut at this length is never shown. */
const redactedLength = 12_000;
const maxWrappers = 10;

/** Matches the prefixes before the cause that add no information. */
const wrapperPrefix = new RegExp(
  `^(?:${[
    /: |Caused by: |\[cause\]: |---> |Uncaught |Unhandled exception\. |Exception in thread "[^"]{0,100}" /,
    /(?:error|fatal|panic): |Error: |PHP Fatal error: |thread '[^']{0,100}'(?: \(\d+\))? panicked at \S{1,200}: /,
    // These match an exception that only quotes another one, and the package name of any exception.
    /(?:[\w$.]{0,200}\.)?(?:SparkException: |\w{1,80}Exception: (?=[\w$.]{1,200}(?:Exception|Error): ))/,
    /(?:[a-z_][\w$]{0,40}\.){1,12}(?=[A-Z][\w$]*(?::|$))/,
    /Job aborted due to stage failure: |Task \d+ in stage [\d.]+ failed \d+ times, most recent failure: /,
    /Lost task [\d.]+ in stage [\d.]+ \(TID \d+[^)]{0,200}\)(?: \([^)]{0,200}\))?: /,
  ]
    .map(({ source }) => source)
    .join("|")})`,
);

/** .NET writes a message below its level and logger, so the two lines are joined. */
export const splitLog = (log: string): readonly string[] =>
  withoutColours(log)
    .replace(/^(trce|dbug|info|warn|fail|crit): \S{1,200}\[\d+\]\r?\n {6}/gm, "$1: ")
    .trimEnd()
    .split(/\r?\n/);

/** Returns "" if no line gives a reason. */
export function findExitReason(log: string): string {
  const found = findLogError(splitLog(log));
  return found === null ? "" : shorten(found.text);
}

/** Returns the last line, whatever it says; "" for an empty log. */
export function lastLogLine(log: string): string {
  const last = withoutColours(log).trimEnd().split("\n").at(-1) ?? "";
  return shorten(readLogLine(last).text || last);
}

/** Redacts first, because the dropped part may be what identifies a secret in a status. */
export function shorten(line: string): string {
  let text = redact(line.replaceAll(/\s+/g, " ").trim().slice(0, redactedLength));
  // Nobody compares values here, so a Secret's tag has no use.
  text = text.replaceAll(/(?<=\*\*\*) \([0-9a-f]{12}\)/g, "");
  for (let count = 0; count < maxWrappers; count += 1) text = text.replace(wrapperPrefix, "");
  return redactAndShorten(text.replace(/ SQLSTATE: \w{5}\b.*$/, ""), maxReasonLength);
}
