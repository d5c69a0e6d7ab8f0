// Remembers digests of the bot's own Slack posts, to detect when somebody else edits one.
import { createHash } from "node:crypto";
import type { KnownBlock } from "@slack/types";
import type { Json } from "../../core/json/json.ts";
import { leafLetters } from "./receive/letters.ts";
import { olderBlocks } from "./render/older-blocks.ts";

export interface OwnPosts {
  /** Call before a post is updated, so that the resulting event matches the new text. */
  wrote(channelId: string, ts: string, blocks: readonly KnownBlock[]): void;
  /** Whether the bot wrote this text there; null if it does not remember the post. */
  isOurs(channelId: string, ts: string, letters: string): boolean | null;
}

/** Events may come late: the last few versions of a post all count as ours. */
const versionsKept = 4;

export function makeOwnPosts(maxPosts: number): OwnPosts {
  const posts = new Map<string, readonly (readonly string[])[]>();
  return {
    wrote: (channelId, ts, blocks) => {
      const key = `${channelId}/${ts}`;
      // Slack may show the older form of the blocks.
      const forms = [...new Set([blocks, olderBlocks(blocks, "message")])];
      const digests = forms.map((form) => digestOf(leafLetters({ blocks: JSON.parse(JSON.stringify(form)) as Json })));
      const versions = [digests, ...(posts.get(key) ?? [])];
      posts.delete(key);
      posts.set(key, versions.slice(0, versionsKept));
      const oldest = posts.keys().next();
      if (posts.size > maxPosts && oldest.done !== true) posts.delete(oldest.value);
    },
    isOurs: (channelId, ts, letters) => posts.get(`${channelId}/${ts}`)?.flat().includes(digestOf(letters)) ?? null,
  };
}

/** A card is some kilobytes, and thousands are remembered. */
function digestOf(letters: string): string {
  return createHash("sha256").update(letters).digest("base64url");
}
