// Posts an answer to a channel or a direct message exactly once, even if Slack's response to the post is lost.
import { textAt } from "../../core/json/json.ts";
import { failureText, toFailure } from "./failure.ts";
import { findPosted, type PostLocation } from "./outbox/find-posted.ts";
import { buildMetadata } from "./outbox/metadata.ts";
import type { SlackContext } from "./receive/context.ts";
import type { Fitted } from "./render/fit.ts";
import { retrySlackCall, type SlackRetryOptions } from "./retry.ts";

type Content = Pick<Fitted, "text" | "blocks">;

/** No parsing of names or links. `chat.postEphemeral` has no arguments for unfurling and formatting. */
export function ephemeralArguments({ text, blocks }: Content): Readonly<Record<string, unknown>> {
  return { text, blocks, link_names: false, parse: "none" };
}

/** Arguments of every other post. */
export function messageArguments(content: Content): Readonly<Record<string, unknown>> {
  return { ...ephemeralArguments(content), unfurl_links: false, unfurl_media: false, mrkdwn: false };
}

/** The retry options for a call that a person waits for. At shutdown it is tried once more. */
export function retryOptions(
  slack: Pick<SlackContext, "clock" | "leaving" | "log">,
  forMs: number,
  what: string,
): SlackRetryOptions {
  return {
    clock: slack.clock,
    forMs,
    hurry: slack.leaving,
    waits: (failure, inMs) => slack.log.warn("retrying a slack call", { what, why: failureText(failure), inMs }),
  };
}

/** Opens the direct message channel, retrying for as long as anybody would wait for the answer. */
export function openDirectChannel(slack: SlackContext, userId: string): Promise<string> {
  return retrySlackCall(retryOptions(slack, directMessageRetryMs, "conversations.open"), () =>
    slack.directChannel(userId),
  );
}

/** After this long the requester has moved on, and knows of Slack's outage. */
export const directMessageRetryMs = 600_000;

export interface PostContext extends PostLocation {
  /** Unique for each post, so that the post can be found again after a lost response. */
  readonly key: string;
  readonly forMs: number;
  /** The outbox updates it later, perhaps on another replica. */
  readonly isUpdatable?: boolean;
}

/**
 * Returns the post's ts. Throws Slack's refusal, or the last failure when the retries end. After an unknown failure the
 * post may exist.
 */
export async function postOnce(slack: SlackContext, fitted: Fitted, context: PostContext): Promise<string> {
  const { clients, home, clock, ownPosts } = slack;
  const { channelId, threadTs, key, forMs } = context;
  const since = clock.now();
  const mark = { key, row: null, otherThan: null };
  const ts = await retrySlackCall(retryOptions(slack, forMs, "chat.postMessage"), async (mayHaveArrived) => {
    const found = mayHaveArrived ? await findPosted({ api: clients.lookup, home }, context, { since, mark }) : null;
    if (found !== null) return found.ts;
    const post = {
      channel: channelId,
      ...messageArguments(fitted),
      metadata: buildMetadata(key, 0),
      ...(threadTs === null ? {} : { thread_ts: threadTs }),
    };
    return textAt(await withJoinRetry(slack, channelId, () => clients.outbox.call("chat.postMessage", post)), "ts");
  });
  if (ts !== "") ownPosts.wrote(channelId, ts, fitted.blocks, context.isUpdatable === true ? "posted" : "final");
  return ts;
}

/** Joins a public channel that the bot is not in and posts again, as the outbox does. */
async function withJoinRetry<T>({ clients }: SlackContext, channelId: string, post: () => Promise<T>): Promise<T> {
  try {
    return await post();
  } catch (error) {
    const failure = toFailure(error);
    if (failure.kind !== "refused" || failure.code !== "not_in_channel") throw error;
    await clients.lookup.call("conversations.join", { channel: channelId }).catch(() => {
      throw error;
    });
    return post();
  }
}
