// Extracts the log line that says why a program exited.

import { isJsonObject, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { withoutColours } from "../../core/text/without-colours.ts";
import { brief } from "./brief.ts";

/** Where programs put the reason: the last such line before the stack trace. */
const reasonKeywords =
  /panic|fatal|error|exception|not set|missing|refused|denied|no such|cannot|can't|failed|invalid/i;
/** These count only where no line has one of the above. */
const weakKeywords =
  /unable|could not|couldn't|not found|not permitted|forbidden|timed out|read-only|in use|no space|out of memory|segmentation|unknown|unrecognized|required|expired|too many/i;
const trace = /^\s+at |^\s*\.\.\. \d+ more|^goroutine \d+|^\t|^\s*File "|^Traceback|^main\.|^\s*\^/;
/** Timestamps and levels before the reason itself. */
const preface =
  /^(?:\d{4}-\d\d-\d\d[T ][\d:.,]+Z?\s*)?(?:\[?(?:error|fatal|panic|critical|err)\]?[:\s]\s*|Exception in thread "[^"]*"\s*)*/i;

/** Evidence that quotes a log begins with this. */
export const logPreface = "Its log ends with: ";

const maxReasonLength = 160;

/** Returns "" if no line gives a reason. */
export function reasonIn(log: string): string {
  const lines = withoutColours(log)
    .split(/\r?\n/)
    .filter((line) => line.trim() !== "" && !trace.test(line));
  const last = lines.findLast((line) => reasonKeywords.test(line)) ?? lines.findLast((line) => weakKeywords.test(line));
  return last === undefined ? "" : shortened(last);
}

/** The last line, whatever it says; "" for an empty log. */
export const lastLineOf = (log: string): string => shortened(withoutColours(log).trimEnd().split("\n").at(-1) ?? "");

const shortened = (line: string): string =>
  brief((fromJson(line) ?? line).replace(preface, "").replaceAll(/\s+/g, " ").trim(), maxReasonLength);

/** Reads the message and error fields of a JSON log line. */
function fromJson(line: string): string | null {
  if (!line.startsWith("{")) return null;
  const said = tryJson(line);
  if (!isJsonObject(said)) return null;
  const words = [textAt(said, "msg") || textAt(said, "message"), textAt(said, "error") || textAt(said, "err")];
  return words.filter((word) => word !== "").join(": ") || null;
}
