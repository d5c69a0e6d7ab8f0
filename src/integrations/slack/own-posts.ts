// Remembers digests of the bot's own Slack posts, to detect when somebody else edits one.
// An edit with a stolen token goes unnoticed if its event reaches a replica that does not send, or if the post was last
// written before a restart. Digests in the store would cost a write for each update.
import { createHash } from "node:crypto";
import type { KnownBlock } from "@slack/types";
import type { Json } from "../../core/json/json.ts";
import { lruCache } from "../../core/lru-cache.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { comparableText } from "./receive/comparable-text.ts";
import { olderBlocks } from "./render/older-blocks.ts";

/** A "final" post is never updated. Other posts are updated by whichever replica sends the outbox. */
type WriteKind = "final" | "posted" | "updated";

export interface OwnPosts {
  /** Call before a post is updated, so that the resulting event matches the new text. */
  wrote(channelId: string, ts: string, blocks: readonly KnownBlock[], kind: WriteKind): void;
  /** Whether the bot wrote this text there; null if this process can't know. `editedAt` is Slack's time. */
  isOurs(channelId: string, ts: string, letters: string, editedAt?: number): boolean | null;
  /** Names the lease of the outbox's sender. Without one, this process is the only one that updates posts. */
  follow(lease: { heldSince(): number | null }): void;
}

interface Post {
  /** The newest first. */
  readonly versions: readonly Version[];
  /** The start of the lease under which it was written. */
  readonly term: number | null | "final";
  /** Before this time an event may be about another process's version. */
  readonly completeAt: number;
  /** Slack's time of the first edit that was this process's. Later ones are not another process's. */
  readonly ownFrom: number;
}

interface Version {
  readonly digests: readonly string[];
  readonly at: number;
}

/** Events may come late: the last few versions of a post all count as ours. */
const versionsKept = 4;
/** Slack repeats an event for the last time after about six minutes. Source: docs.slack.dev/apis/events-api#retries */
const lateEventMs = 7 * minuteMs;

export function makeOwnPosts(maxPosts: number, clock: Pick<Clock, "now">): OwnPosts {
  const posts = lruCache<string, Post>(maxPosts);
  let heldSince = (): number | null => 0;

  /** Returns undefined if another replica may have updated the post since. */
  function trustedPost(key: string): Post | undefined {
    const post = posts.get(key);
    return post?.term === "final" || (post?.term !== null && post?.term === heldSince()) ? post : undefined;
  }

  /** A version was replaced when the one before it in the list was written. */
  const recentVersions = (versions: readonly Version[]): readonly Version[] =>
    versions.filter((_, index) => index < versionsKept || clock.now() - (versions[index - 1]?.at ?? 0) < lateEventMs);

  return {
    wrote: (channelId, ts, blocks, kind) => {
      const [key, at] = [`${channelId}/${ts}`, clock.now()];
      const before = trustedPost(key);
      posts.set(key, {
        versions: recentVersions([{ digests: digestsOf(blocks), at }, ...(before?.versions ?? [])]),
        term: kind === "final" ? kind : heldSince(),
        completeAt: before?.completeAt ?? (kind === "updated" ? at + lateEventMs : 0),
        ownFrom: before?.ownFrom ?? Number.POSITIVE_INFINITY,
      });
    },
    isOurs: (channelId, ts, letters, editedAt = 0) => {
      const key = `${channelId}/${ts}`;
      const post = trustedPost(key);
      if (post === undefined) return null;
      const digest = digestOf(letters);
      if (!recentVersions(post.versions).some(({ digests }) => digests.includes(digest)))
        return clock.now() >= post.completeAt || editedAt > post.ownFrom ? false : null;
      if (editedAt > 0 && editedAt < post.ownFrom) posts.set(key, { ...post, ownFrom: editedAt });
      return true;
    },
    follow: (lease) => {
      heldSince = () => lease.heldSince();
    },
  };
}

function digestsOf(blocks: readonly KnownBlock[]): readonly string[] {
  // Slack may show the older form of the blocks.
  const forms = [...new Set([blocks, olderBlocks(blocks, "message")])];
  return forms.map((form) => digestOf(comparableText({ blocks: form as unknown as Json })));
}

/** Only a digest is kept, because a card has some kilobytes and thousands are remembered. */
function digestOf(letters: string): string {
  return createHash("sha256").update(letters).digest("base64url");
}
