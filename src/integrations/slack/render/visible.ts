// Escapes invisible characters and those that reorder text (CVE-2021-42574, CVE-2021-25743).

import { neededJoiner } from "../../../core/text/joiners.ts";

/**
 * All of Unicode's "other" characters (controls, formats such as zero-width and bidirectional ones, surrogates without a
 * partner, private and unassigned ones) except tab and newline, line and paragraph separators, and letters that are blank.
 */
const invisible = String.raw`(?![\n\t])[\p{C}\p{Zl}\p{Zp}]|[\u034f\u115f\u1160\u17b4\u17b5\u180b\u180c\u180d\u3164\uffa0]`;
const pattern = new RegExp(`(${neededJoiner})|${invisible}`, "gu");

/** Writes every invisible character as `\uXXXX`. A second call changes nothing. */
export function escapeInvisible(text: string): string {
  return text.replace(pattern, (char, needed?: string) => {
    if (needed !== undefined) return needed;
    const point = char.codePointAt(0) ?? 0;
    if (point === 0x0d) return "\\r";
    const hex = point.toString(16).toUpperCase();
    return point > 0xffff ? `\\u{${hex}}` : `\\u${hex.padStart(4, "0")}`;
  });
}

/** For places that hold one line: line breaks and tabs are shown as escapes too. */
export function visibleLine(text: string): string {
  return escapeInvisible(text).replaceAll("\n", "\\n").replaceAll("\t", "\\t");
}
