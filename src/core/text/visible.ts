// Replaces invisible and text-reordering characters with visible escapes.

import { neededJoiner } from "./joiners.ts";

// Control, format (bidi, zero-width, soft hyphen, tags), lone surrogates, line and paragraph separators, blank fillers.
const invisible = String.raw`[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\u{115F}\u{1160}\u{3164}\u{FFA0}]|\u{34F}`;
const pattern = new RegExp(`(${neededJoiner})|${invisible}`, "gu");

/** Returns the text on one line, with invisible characters as `\uXXXX`, line ends as `\n` and tabs as `\t`. */
export function visible(text: string): string {
  return text.replace(pattern, (found, needed?: string) => needed ?? escapeCharacter(found));
}

/** As `visible`, with line ends and tabs left as they are: for texts of several lines. */
export function visibleLines(text: string): string {
  return text.replace(pattern, (found, needed?: string) =>
    found === "\n" || found === "\t" ? found : (needed ?? escapeCharacter(found)),
  );
}

export function escapeCharacter(found: string): string {
  if (found === "\n") return "\\n";
  if (found === "\r") return "\\r";
  if (found === "\t") return "\\t";
  const code = found.codePointAt(0) ?? 0;
  const hex = code.toString(16).toUpperCase();
  return code > 0xffff ? `\\u{${hex}}` : `\\u${hex.padStart(4, "0")}`;
}
