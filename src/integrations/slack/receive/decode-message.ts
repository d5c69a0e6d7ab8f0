// Extracts the typed text, code blocks and files from a Slack message.
import type { Json } from "../../../core/json/json.ts";
import { at, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import type { FileRef, SourceMessage } from "./incoming.ts";

export function sourceMessage(message: Json): SourceMessage {
  return {
    authorUserId: textAt(message, "user") || textAt(message, "bot_id"),
    text: codeBlockText(message) ?? stripFence(unescapeText(textAt(message, "text"))),
    files: listAt(message, "files").flatMap(decodeFile),
  };
}

export function decodeFile(file: Json): FileRef[] {
  const url = textAt(file, "url_private_download") || textAt(file, "url_private");
  const id = textAt(file, "id");
  if (id === "") return [];
  const authorUserId = textAt(file, "user");
  return [{ id, url, name: textAt(file, "name") || id, size: numberAt(file, -1, "size"), authorUserId }];
}

/** Returns the message's code blocks, which Slack keeps exactly as typed, or null if it has none. */
function codeBlockText(message: Json): string | null {
  const texts = listAt(message, "blocks")
    .filter((block) => textAt(block, "type") === "rich_text")
    .flatMap((block) => listAt(block, "elements"))
    .filter((element) => textAt(element, "type") === "rich_text_preformatted")
    .map((element) => listAt(element, "elements").map(leafText).join(""));
  return texts.length === 0 ? null : texts.join("\n---\n");
}

/** Links that Slack found in code keep their address; mentions and emoji have no place in a manifest and stay visible. */
function leafText(leaf: Json): string {
  const text = textAt(leaf, "text") || textAt(leaf, "url");
  if (text !== "") return text;
  const name = textAt(leaf, "name");
  return name === "" ? `<${textAt(leaf, "type")}>` : `:${name}:`;
}

/** Undoes Slack's three entities and its `<url|label>` markup: docs.slack.dev/messaging/formatting-message-text */
export function unescapeText(text: string): string {
  return text
    .replace(
      /<((?:https?|mailto):[^|<>]*)(?:\|([^<>]*))?>/g,
      (_, url: string, label: string | undefined) => label ?? url,
    )
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&amp;", "&");
}

function stripFence(text: string): string {
  const { fenced } = splitFence(text);
  return fenced ?? text;
}

/** Returns the text before the first fence, and the text between it and the last one. */
function splitFence(text: string): { readonly before: string; readonly fenced: string | null } {
  const start = text.indexOf("```");
  if (start < 0) return { before: text, fenced: null };
  const end = text.lastIndexOf("```");
  const inside = end > start ? text.slice(start + 3, end) : text.slice(start + 3);
  return { before: text.slice(0, start), fenced: inside.replace(/^[ \t]*\r?\n/, "") };
}

/** The command around a manifest's code block. A flag such as `--dry-run` may follow the block. */
export function textOutsideFence(text: string): string {
  const { before, fenced } = splitFence(text);
  const end = text.lastIndexOf("```");
  const after = fenced === null || end === before.length ? "" : text.slice(end + 3);
  return `${before.trim()} ${after.trim()}`.trim();
}

/** Tells a command from a manifest, which has keys or more than one line. */
export const isCommandText = (line: string): boolean =>
  line !== "" && !/[\r\n]/.test(line) && !/^(?:[[{]|---|["']?[\w./-]+["']?:(?:\s|$))/.test(line);

/** Whether a code block holds some words of a command that continues before or after it. */
export function hasWordsInFence(text: string): boolean {
  const { before, fenced } = splitFence(text);
  const isAlone = before.trim() === "" && text.trimEnd().endsWith("```");
  return fenced !== null && !isAlone && isCommandText(fenced.trim()) && !takesDocument.test(before);
}

const verbatimVerb = /^[`\s]*(?:(?:\$|\/[\w-]+)\s+)?(?:(?:kubectl|kc?|oc)\s(?:.{0,200}?\s)?)?exec\s/i;

const sqlVerb = /^[`\s]*(?:\/[\w-]+\s+)?sql\s/i;

/** Whether the line's verb takes the text after `--` exactly. */
export const takesVerbatimText = (text: string): boolean => verbatimVerb.test(text) || sqlVerb.test(text);

/** A code block of several lines after the whole command is its script. Any other block, and SQL, is part of the line. */
export function hasVerbatimFence(text: string): boolean {
  if (!verbatimVerb.test(text)) return sqlVerb.test(text);
  const { before, fenced } = splitFence(text);
  const isScript = /(?:\s--\s|[—–―])\s*\S.*\s$/s.test(before.slice(0, 4_000)) && fenced?.trim().includes("\n") === true;
  return !isScript;
}

/** The verbs for which even one line without keys is a document. */
const takesDocument = /(?:^|\s)(?:apply|diff|report\s+save)(?:\s|$)/i;

/** The manifest in a message's code blocks, or between its fences. */
export function fencedText(message: Json): string | null {
  const { fenced } = splitFence(textAt(message, "text"));
  if (fenced === null) return null;
  return codeBlockText(message) ?? unescapeText(fenced);
}

export const threadTsOf = (message: Json): string | null => {
  const found = at(message, "thread_ts");
  return typeof found === "string" && found !== "" ? found : null;
};
