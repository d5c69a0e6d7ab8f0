// An answer posted where others or only its asker read: once, also when Slack's reply to the post was lost.
import { textAt } from "../../core/json/json.ts";
import { failureOf, failureText } from "./failure.ts";
import { insist, type Patience } from "./insist.ts";
import { findPosted, type Spot } from "./outbox/find-posted.ts";
import { metadataOf } from "./outbox/metadata.ts";
import type { Talk } from "./receive/talk.ts";
import type { Fitted } from "./render/fit.ts";

/** Arguments of every post: no unfurling, no parsing of names or links. */
export function sayArguments(fitted: Pick<Fitted, "text" | "blocks">): Readonly<Record<string, unknown>> {
  return {
    text: fitted.text,
    blocks: fitted.blocks,
    unfurl_links: false,
    unfurl_media: false,
    link_names: false,
    parse: "none",
    mrkdwn: false,
  };
}

/** How long something is tried for a person; when the bot is told to stop, it is tried once more. */
export function patienceOf(talk: Pick<Talk, "clock" | "leaving" | "log">, forMs: number, what: string): Patience {
  return {
    clock: talk.clock,
    forMs,
    hurry: talk.leaving,
    waits: (failure, inMs) => talk.log.warn("retrying a slack call", { what, why: failureText(failure), inMs }),
  };
}

/** Nobody gets an answer there without it, so it is asked for as long as anybody waits. */
export function directChannelOf(talk: Talk, userId: string): Promise<string> {
  return insist(patienceOf(talk, directlyMs, "conversations.open"), () => talk.directChannel(userId));
}

/** After so long who asked has moved on, and knows of Slack's outage. */
export const directlyMs = 600_000;

export interface Posting extends Spot {
  /** Another one for each post: by it a post is found again whose reply was lost. */
  readonly key: string;
  readonly forMs: number;
}

/** Its ts. Throws Slack's refusal, and the last failure when patience is over: after an unknown one it may stand there. */
export async function postOnce(talk: Talk, fitted: Fitted, posting: Posting): Promise<string> {
  const { clients, home, clock, ownPosts } = talk;
  const { channelId, threadTs, key, forMs } = posting;
  const since = clock.now();
  const mark = { key, row: null, otherThan: null };
  const ts = await insist(patienceOf(talk, forMs, "chat.postMessage"), async (mayHaveArrived) => {
    const found = mayHaveArrived ? await findPosted({ api: clients.lookup, home }, posting, { since, mark }) : null;
    if (found !== null) return found.ts;
    const post = {
      channel: channelId,
      ...sayArguments(fitted),
      metadata: metadataOf(key, 0),
      ...(threadTs === null ? {} : { thread_ts: threadTs }),
    };
    return textAt(await joining(talk, channelId, () => clients.outbox.call("chat.postMessage", post)), "ts");
  });
  if (ts !== "") ownPosts.wrote(channelId, ts, fitted.blocks);
  return ts;
}

/** A public channel that the bot is not in is joined, as the outbox does it. */
async function joining<T>({ clients }: Talk, channelId: string, post: () => Promise<T>): Promise<T> {
  try {
    return await post();
  } catch (error) {
    const failure = failureOf(error);
    if (failure.kind !== "refused" || failure.code !== "not_in_channel") throw error;
    await clients.lookup.call("conversations.join", { channel: channelId }).catch(() => {
      throw error;
    });
    return post();
  }
}
