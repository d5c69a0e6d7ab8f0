// Reads what follows SQL in code format: the bot's flags and the reason. No statement begins with a backtick.

import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { VerbatimLine } from "./split.ts";

const codeAndRest = /^\s*(```(?:(?!```).)*```|`[^`]+`)\s*(\S.*)$/s;

/** On one line, so that no SQL after them becomes a part of the reason. */
const botWords = /^(?:(?:--|[—–])[a-z]|because\s)[^\n]*$/i;

/** Returns the line with those words before the SQL. */
export function moveWordsAfterCode(line: VerbatimLine): VerbatimLine | Refusal {
  const [, code, rest] = codeAndRest.exec(line.tail?.trimEnd() ?? "") ?? [];
  if (code === undefined || rest === undefined) return line;
  if (botWords.test(rest)) return { ...line, head: `${line.head} ${rest}`, tail: code };
  return refuse(
    "bad-value",
    "Text follows the SQL's closing backticks.",
    "Put all of the SQL into one code block. Only the bot's flags and the reason may follow it, on one line.",
  );
}
