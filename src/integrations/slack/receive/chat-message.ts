// Converts a Slack message from a person, an app or a webhook to plain text with secrets redacted.

import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { ChatMessage } from "../../../core/ports/incident-channels.ts";
import { credentialKinds } from "../../../core/secrets/credentials.ts";
import { redactLog } from "../../../core/secrets/secrets.ts";
import { execWithValues, findTypedSecrets } from "../../../core/secrets/typed-secrets.ts";
import { unescapeText } from "./decode-message.ts";

export function chatMessage(channelId: string, message: Json): ChatMessage {
  const isBot = textAt(message, "bot_id") !== "" || textAt(message, "subtype") === "bot_message";
  const bodyText = toPlainText(textAt(message, "text")) || blocksText(message);
  // Under a person's text, attachments are previews of links.
  const attached = isBot || bodyText === "" ? listAt(message, "attachments").map(attachmentText) : [];
  const text =
    joinLines([bodyText, ...attached]) || joinLines(listAt(message, "files").map((file) => textAt(file, "name")));
  // A refused `set env` or `exec` stays in the channel, and redaction does not know every value that is refused.
  const command = /\bset\s+(?:env|config)\s/i.exec(text) ?? execWithValues.exec(text);
  const inValues = command === null ? [] : findTypedSecrets(text.slice(command.index));
  const credentials = [...credentialKinds(text), ...inValues];
  return {
    channelId,
    ts: textAt(message, "ts"),
    userId: isBot ? null : textAt(message, "user") || null,
    // People paste logs, and other bots post alerts.
    text: redactLog(
      inValues.length === 0 ? text : `${text.slice(0, command?.index)}${command?.[0]}[redacted: credentials]`,
    ),
    ...(credentials.length > 0 && { credentials }),
  };
}

const joinLines = (texts: readonly string[]): string =>
  texts
    .map((text) => text.trim())
    .filter((text) => text !== "")
    .join("\n");

/** Source: docs.slack.dev/messaging/formatting-message-text */
function toPlainText(markup: string): string {
  return unescapeText(
    markup.replace(/<([^<>|]+)(?:\|([^<>]*))?>/g, (_, target: string, label: string | undefined) => {
      if (/^[@#]/.test(target)) return label ? `${target.charAt(0)}${label}` : target;
      if (target.startsWith("!")) return label || `@${target.slice(1)}`;
      if (!label) return target;
      return target.replace(/^\w+:\/*/, "") === label || target === label ? label : `${label} (${target})`;
    }),
  );
}

/** Alertmanager's notifications have all their text here. */
function attachmentText(attachment: Json): string {
  const parts = ["pretext", "title", "text"].map((key) => textAt(attachment, key));
  const fields = listAt(attachment, "fields").map((field) => `${textAt(field, "title")}: ${textAt(field, "value")}`);
  return (
    joinLines([...[...parts, ...fields].map(toPlainText), blocksText(attachment)]) ||
    toPlainText(textAt(attachment, "fallback"))
  );
}

const blocksText = (holder: Json): string => joinLines(listAt(holder, "blocks").map(nodeText));

function nodeText(node: Json): string {
  const type = textAt(node, "type");
  const text = at(node, "text");
  if (type === "actions") return "";
  if (type === "user") return `@${textAt(node, "user_id")}`;
  if (type === "channel") return `#${textAt(node, "channel_id")}`;
  if (typeof text === "string") return type === "mrkdwn" ? toPlainText(text) : text;
  if (type === "link") return textAt(node, "url");
  const inner = [...(text === undefined ? [] : [text]), ...listAt(node, "fields"), ...listAt(node, "elements")].map(
    nodeText,
  );
  return /^rich_text_(?:section|quote|preformatted)$/.test(type) ? inner.join("") : joinLines(inner);
}
