// Searches a conversation's history, newest page first, for a message that an earlier attempt may have posted.
import type { Api } from "../clients.ts";
import { cursorPages } from "../pages.ts";
import type { SlackWorkspace } from "../workspace.ts";
import { findMarked, type Mark, type MarkedMessage } from "./metadata.ts";

export interface PostLocation {
  readonly channelId: string;
  readonly threadTs: string | null;
}

/** The bot's clock and Slack's may differ by this much. */
const skewSeconds = 120;
const maxPages = 10;

/** `since` is before the first try, in ms. Throws Slack's errors. */
export async function findPosted(
  { api, home }: { readonly api: Api; readonly home: SlackWorkspace },
  { channelId, threadTs }: PostLocation,
  sought: { readonly since: number; readonly mark: Mark },
): Promise<MarkedMessage | null> {
  const oldest = String(Math.max(0, Math.floor(sought.since / 1000) - skewSeconds));
  const common = { channel: channelId, oldest, limit: 100, include_all_metadata: true };
  const read = (paging: object) =>
    threadTs === null
      ? api.call("conversations.history", { ...common, ...paging })
      : api.call("conversations.replies", { ...common, ...paging, ts: threadTs });
  for await (const page of cursorPages(read, maxPages)) {
    const marked = findMarked(page, sought.mark, home);
    if (marked !== null) return marked;
  }
  return null;
}
