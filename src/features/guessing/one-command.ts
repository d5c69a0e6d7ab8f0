// Tells one command that its verb refused from a sentence with parts or a time: the verb says best what is wrong.

import { isRefusal } from "../../core/refusal.ts";
import type { Failed } from "../../dispatch/handling.ts";
import { findException } from "../../dispatch/parse/extra-words.ts";
import type { Parsed } from "../../dispatch/parse/parsed.ts";
import { findTimes, type Timed } from "../../dispatch/parse/times.ts";
import { isCommandLine } from "./is-meant.ts";

/** A comma in one of these joins no targets. */
const values = /"[^"]*"|\S*=\S*[^\s,;]|(?<!\S)--?[a-z][\w-]* \S+,\S+/gi;
const joiner = /[,;]| (?:and|or|then|plus|also|as well as|&&?|\+) /i;

/** Pure, so that such a line needs no names from the clusters. */
export function isOneCommand(failed: Failed, text: string): boolean {
  const { parsed, code } = failed;
  if (code === null || isRefusal(parsed)) return false;
  const order = text.replace(/\bbecause\b.*/is, "").trim();
  if (joiner.test(order.replaceAll(values, "_")) || findException(order) !== undefined) return false;
  const times = findTimes(order);
  const others = times.filter((time) => !isArgument(time, parsed));
  if (others.some(({ kind }) => kind === "time" || kind === "condition")) return false;
  return isCommandLine(failed, text) || takesPairs(parsed) || (times.length > 0 && others.length === 0);
}

/** In `run grow search`, “search” is a value without its key, and no second runbook. */
const takesPairs = ({ action, typed }: Parsed): boolean =>
  Object.keys(typed).some((key) => /key=value/i.test(action.params[key]?.usage ?? ""));

/** “nightly” where the name belongs, and “for later” where the duration does. */
function isArgument({ kind, text }: Timed, { action, typed }: Parsed): boolean {
  if (kind !== "time") return false;
  const [key = "", first] = Object.entries(typed)[0] ?? [];
  const isName = (first === text && action.params[key]?.place !== "rest") || (typed.name === text && /ly$/i.test(text));
  if (isName) return true;
  const takesDuration =
    "for" in action.params ||
    Object.values(action.params).some(({ usage, summary }) =>
      /\bfor (?:DURATION|\d+[mhd])/.test(`${usage} ${summary}`),
    );
  return takesDuration && /^for \S+$/i.test(text);
}
