// Text of programs without what only a terminal understands: colours, titles, moves of the cursor.
import { stripVTControlCharacters } from "node:util";

const title = "\u001b]";
const ends = ["\u0007", "\u001b\\", "\u009c"];

/** Node looks for the end of a title through all that follows, anew for each: a log full of them would keep it for minutes. */
export function withoutColours(text: string): string {
  const [first = "", ...titled] = text.split(title);
  return [first, ...titled.map(afterTitle)].map((part) => stripVTControlCharacters(part)).join("");
}

/** Without an end it is no title. */
function afterTitle(text: string): string {
  const from = ends.flatMap((end) => (text.includes(end) ? [text.indexOf(end) + end.length] : []));
  return from.length === 0 ? text : text.slice(Math.min(...from));
}
