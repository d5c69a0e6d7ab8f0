// Publishes a person's App Home tab whenever they open it or press something on it.

import { withTimeout } from "../../../core/async/timeout.ts";
import { refusalMessage } from "../../../core/messages/refusal-message.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { failureText, toFailure } from "../failure.ts";
import { retryOptions } from "../post.ts";
import { checkView } from "../render/check.ts";
import { readVoteMemo } from "../render/memo.ts";
import { callbacks, homeView } from "../render/views.ts";
import { retrySlackCall } from "../retry.ts";
import type { SlackContext } from "./context.ts";
import { toAccount } from "./decode.ts";
import type { Incoming } from "./incoming.ts";

/** After this the view is out of date, and the person opens the tab again. */
const publishMs = 30_000;

/** A vote form without a conversation was opened from Home, which is refreshed so that it stops asking for the vote. */
export async function refreshHomeAfterVote(
  slack: SlackContext,
  { callbackId, metadata, userId }: Extract<Incoming, { kind: "submission" }>,
): Promise<void> {
  if (callbackId === callbacks.vote && readVoteMemo(metadata)?.channelId === "") await handleHome(slack, userId);
}

/**
 * A process updates a person's tab in order. Else a slow rendering would replace a later one, and ask for a vote that was
 * cast. Of the updates that wait, only the last renders.
 */
export async function handleHome(slack: SlackContext, userId: string): Promise<void> {
  const { homeUpdates } = slack;
  const earlier = homeUpdates.get(userId);
  const { promise: ended, resolve: end } = Promise.withResolvers<void>();
  homeUpdates.set(userId, ended);
  const isLast = (): boolean => homeUpdates.get(userId) === ended;

  try {
    await earlier;
    if (isLast()) await publishHome(slack, userId);
  } finally {
    if (isLast()) homeUpdates.delete(userId);
    end();
  }
}

async function publishHome(slack: SlackContext, userId: string): Promise<void> {
  const content = await withTimeout(slack.clock, 10_000, slack.surface.home(toAccount(userId, slack.home)), () => null);
  if (content === null) return slack.log.warn("the home tab was not ready in time", { user: userId });
  const view = homeView(isRefusal(content) ? refusalMessage(content) : content);
  const problems = checkView(view);
  if (problems.length > 0) throw new Error(`home tab over Slack's limits: ${problems.join("; ")}`);
  try {
    // Publishing the same view twice is harmless.
    await retrySlackCall(retryOptions(slack, publishMs, "views.publish"), () =>
      slack.clients.lookup.call("views.publish", { user_id: userId, view }),
    );
  } catch (error) {
    slack.log.warn("could not publish the home tab", { user: userId, why: failureText(toFailure(error)) });
  }
}
