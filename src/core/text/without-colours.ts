// Strips terminal escape sequences (colours, titles, cursor moves) from a program's output.
import { stripVTControlCharacters } from "node:util";

const titleStart = "\u001b]";
const titleEnds = ["\u0007", "\u001b\\", "\u009c"];

/**
 * Removes titles first. Node scans the whole rest of the text for the end of each title, which takes minutes on a log
 * full of them.
 */
export function withoutColours(text: string): string {
  const [first = "", ...titled] = text.split(titleStart);
  return [first, ...titled.map(afterTitle)].map((part) => stripVTControlCharacters(part)).join("");
}

/** Returns the text after the title's terminator, or all of it if there is none. */
function afterTitle(text: string): string {
  const from = titleEnds.flatMap((end) => (text.includes(end) ? [text.indexOf(end) + end.length] : []));
  return from.length === 0 ? text : text.slice(Math.min(...from));
}
