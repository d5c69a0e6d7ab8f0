// Finds what Slack accepts and no reader should see in the app's own words: a raw id, a literal \n, two time zones.
import { isObj, listOf, objOf, textOf } from "../read.ts";
import type { Message, Obj } from "../records.ts";

/** The code of such a violation. */
export const badWording = "bad_wording";

const slips: readonly (readonly [name: string, pattern: RegExp])[] = [
  // Small print can't mark a command as code, and a JSONPath template in one has its \n.
  ["a literal \\n", /(?<!^\/\w+ .*)\\n/m],
  ["a doubled full stop", /(?<!\.)\.\.(?=\s|$)/],
  ["undefined", /\bundefined\b/],
];

/** An id is the point in a key or a longer name, and where a sign-in's message calls it an account. */
const idPattern = /(?<!\w[.-]|Slack account )\b[UWCGDS][A-Z0-9]{6,}\b/g;
const writtenTime = /\d\d:\d\d (?:UTC|[A-Z][a-z]+\/[A-Z])/;

/** Each problem with the words around it. `isId` tells the workspace's ids from examples and from words in capitals. */
export function findBadWording(message: Pick<Message, "text" | "blocks">, isId: (word: string) => boolean): string[] {
  const shown = ownWords(blocksText(message.blocks));
  const all = `${shown}\n${ownWords(markupText(message.text))}`;
  const problems: string[] = [];

  const id = [...all.matchAll(idPattern)].find(([word]) => isId(word));
  if (id !== undefined) problems.push(`a raw id: ${excerpt(all, id.index)}`);

  for (const [name, pattern] of slips) {
    const at = all.search(pattern);
    if (at !== -1) problems.push(`${name}: ${excerpt(all, at)}`);
  }

  // A list of schedules may name several zones, since each is a part of what was asked for.
  const written = shown.includes(readersTime) ? shown.search(writtenTime) : -1;
  if (written !== -1) problems.push(`times in two zones: ${excerpt(shown, written)}`);
  return problems;
}

const excerpt = (text: string, at: number): string => text.slice(Math.max(0, at - 60), at + 40).replaceAll("\n", " ");

/** These stand for what the client fills in, and for text that is not the app's own. */
const [readersTime, other] = ["‹time›", "‹…›"];

/** A quotation runs to the last closing mark of its line, since people's text may hold such marks too. */
const ownWords = (text: string): string => text.replaceAll(/“[^\n]*”|`[^`\n]*`/g, other);

/** Mentions, links and dates are drawn by the client. */
function markupText(markup: string): string {
  return markup.replaceAll(/<!date\^[^<>]*>/g, readersTime).replaceAll(/<[^<>]*>/g, other);
}

/** Code, logs, diffs, quotes and the data of tables. */
const notOwnTypes: ReadonlySet<unknown> = new Set(["rich_text_preformatted", "rich_text_quote", "table", "data_table"]);

function blocksText(node: unknown): string {
  if (Array.isArray(node)) return node.map(blocksText).filter(Boolean).join("\n");
  if (!isObj(node)) return "";
  if (notOwnTypes.has(node.type)) return other;
  if (node.type === "rich_text_section") return listOf(node.elements).map(objOf).map(leafText).join("");
  if (node.type === "mrkdwn") return markupText(textOf(node.text));
  if (node.type === "plain_text") return textOf(node.text);
  return [textOf(node.title), blocksText(Object.values(node))].filter(Boolean).join("\n");
}

function leafText(leaf: Obj): string {
  if (leaf.type === "date") return readersTime;
  return leaf.type === "text" && objOf(leaf.style).code !== true ? textOf(leaf.text) : other;
}
