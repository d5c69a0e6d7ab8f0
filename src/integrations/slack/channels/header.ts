// Sets the topic, pins and bookmarks of an incident's Slack channel.
import { listAt, textAt } from "../../../core/json/json.ts";
import type { Bookmark } from "../../../core/ports/incident-channels.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { unescapeText } from "../receive/decode-message.ts";
import { shorten } from "../render/controls.ts";
import { linkUrl } from "../render/link.ts";
import { escapeMarkup } from "../render/text.ts";
import { sanitizeText } from "../sanitize.ts";
import type { Calls } from "./calls.ts";

/** Source: docs.slack.dev/reference/methods/conversations.setTopic */
const topicChars = 250;
const titleChars = 100;

const oneLine = (text: string): string => sanitizeText(text).replace(/\s+/g, " ").trim();

export async function setTopic(calls: Calls, channel: string, text: string): Promise<null> {
  // Slack has no `parse: none` for topics, and announces a new one in a message: a bare @channel must not notify.
  const quiet = oneLine(text).replace(/@(?=(?:channel|here|everyone)\b)/gi, "@ ");
  const topic = shorten(escapeMarkup(quiet), topicChars).replace(/&[a-z]*…$/, "…");
  calls.checkPause("conversations.setTopic");
  const present = textAt(await calls.call("conversations.info", { channel }), "channel", "topic", "value");
  if (unescapeText(present) !== unescapeText(topic)) await calls.call("conversations.setTopic", { channel, topic });
  return null;
}

export async function pin(calls: Calls, channel: string, timestamp: string): Promise<null> {
  await calls.unless(["already_pinned"], "pins.add", { channel, timestamp });
  return null;
}

/** Leaves out an address that is not a web page, or that holds a secret, because the redacted link would be broken. */
export async function bookmark(calls: Calls, channelId: string, bookmarks: readonly Bookmark[]): Promise<null> {
  if (bookmarks.length === 0) return null;
  calls.checkPause("bookmarks.add");
  const listed = listAt(await calls.call("bookmarks.list", { channel_id: channelId }), "bookmarks");
  const present = new Set(listed.map((entry) => textAt(entry, "link")));
  for (const { title, url } of bookmarks) {
    const link = /^https?:/i.test(url) && redact(url) === url ? linkUrl(url) : null;
    if (link === null || present.has(link)) continue;
    const shown = shorten(oneLine(title) || link, titleChars);
    await calls.call("bookmarks.add", { channel_id: channelId, type: "link", title: shown, link });
    present.add(link);
  }
  return null;
}
