// Finds the mention that addresses the bot in a message, and the words before it.

import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import { isOnlyGreeting } from "./greeting.ts";

export type Mention =
  | { readonly kind: "none" }
  /** Each one stands in a quote or a code block. */
  | { readonly kind: "quoted" }
  /** `preface` is null if the mention leads the message. */
  | { readonly kind: "addressed"; readonly preface: string | null; readonly command: string };

/** Slack sends a message as plain text and as rich text. A mention leads only if it does so in both. */
export function findMention(message: Json, botUserId: string): Mention {
  const plain = findInMarkup(textAt(message, "text"), botUserId);
  if (plain.kind !== "addressed") return plain;

  const rich = findInMarkup(richTextMarkup(message), botUserId);
  switch (rich.kind) {
    case "none":
      return plain;
    case "quoted":
      return rich;
    case "addressed":
      return { ...plain, preface: plain.preface ?? rich.preface };
  }
}

/** A block that never closes goes on to the end. */
const codeBlock = /```[\s\S]*?(?:```|$)/g;

/** `>` quotes its line, and `>>>` all that follows: docs.slack.dev/messaging/formatting-message-text */
const quote = /^[ \t]*(?:(?:&gt;|>){3}[\s\S]*|(?:&gt;|>).*)/gm;

function findInMarkup(text: string, botUserId: string): Mention {
  const pattern = new RegExp(`<@${botUserId}(?:\\|[^<>]*)?>`);
  if (!pattern.test(text)) return { kind: "none" };

  const mask = (found: string): string => "#".repeat(found.length);
  const mention = pattern.exec(text.replace(codeBlock, mask).replace(quote, mask));
  if (mention === null) return { kind: "quoted" };

  const before = text.slice(0, mention.index);
  const command = text.slice(mention.index + mention[0].length).trim();
  if (isOnlyGreeting(before)) return { kind: "addressed", preface: null, command };

  // A code block is the command's attachment, wherever it stands.
  return { kind: "addressed", preface: before.replace(codeBlock, " ").trim(), command };
}

/** Writes the message's rich text as Slack's markup, as far as that decides what a mention means. */
function richTextMarkup(message: Json): string {
  return listAt(message, "blocks")
    .filter((block) => textAt(block, "type") === "rich_text")
    .flatMap((block) => listAt(block, "elements"))
    .map(elementMarkup)
    .join("\n");
}

function elementMarkup(element: Json): string {
  const children = listAt(element, "elements");
  switch (textAt(element, "type")) {
    case "rich_text_preformatted":
      return `\`\`\`${children.map(leafMarkup).join("")}\`\`\``;
    case "rich_text_quote":
      return children.map(leafMarkup).join("").replace(/^/gm, "&gt; ");
    case "rich_text_list": {
      // A list in a quote has a border.
      const bullet = at(element, "border") === 1 ? "&gt; • " : "• ";
      return children.map((item) => elementMarkup(item).replace(/^/gm, bullet)).join("\n");
    }
    default:
      return children.map(leafMarkup).join("");
  }
}

function leafMarkup(leaf: Json): string {
  switch (textAt(leaf, "type")) {
    case "user":
      return `<@${textAt(leaf, "user_id")}>`;
    case "usergroup":
      return `<!subteam^${textAt(leaf, "usergroup_id")}>`;
    case "broadcast":
      return `<!${textAt(leaf, "range")}>`;
    case "emoji":
      return `:${textAt(leaf, "name")}:`;
    default: {
      const text = textAt(leaf, "text") || textAt(leaf, "url") || `[${textAt(leaf, "type")}]`;
      // Backticks in rich text open no code block.
      return escapedText(text).replaceAll("`", "'");
    }
  }
}
