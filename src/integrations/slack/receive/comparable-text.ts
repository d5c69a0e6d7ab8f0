// Reduces a Slack message to its letters and digits, to compare what the bot sent with what Slack shows.
import type { Json } from "../../../core/json/json.ts";
import { at, isJsonObject } from "../../../core/json/json.ts";

/** Slack returns emoji as `:name:` (docs.slack.dev/messaging/formatting-message-text). Some hold a letter or a digit: ℹ, 1️⃣. */
const emoji =
  /(?:[#*0-9]\uFE0F?\u20E3|\p{Extended_Pictographic}|\p{Regional_Indicator}|\p{Emoji_Modifier})(?:\uFE0E|\uFE0F|\u200D)*/gu;
const anyEmoji = ":emoji:";
/** The closing colon stays, since it may open the next name: in `12:30:warning:` nobody can tell which pair is the emoji. */
const shortcode = /:[a-z0-9_+-]+(?=:)/g;

const shownKeys = ["text", "value", "url", "user_id", "title", "caption"];

/** The letters and digits that a message shows, without what Slack rewrites by itself: emoji, spaces and markup. */
export function comparableText(message: Json): string {
  return extractText(at(message, "blocks"))
    .replace(emoji, anyEmoji)
    .replace(shortcode, "")
    .replace(/&(?:amp;)*(?:lt;|gt;)?/g, "")
    .replace(/[^\p{L}\p{N}|]/gu, "");
}

/** Rich text may come back split at each emoji, so its pieces are joined without a separator. */
function extractText(value: Json | undefined): string {
  if (Array.isArray(value)) return value.map(extractText).join("");
  if (!isJsonObject(value)) return "";
  const { type } = value;
  if (type === "emoji") return anyEmoji;
  const keys = Object.keys(value).filter((key) => typeof value[key] === "object" || shownKeys.includes(key));
  // Slack may return the keys in another order.
  let text = "";
  for (const key of keys.sort()) {
    const item = value[key];
    if (typeof item !== "string") text += extractText(item);
    else text += type === "text" ? item : `|${item}|`;
  }
  return text;
}
