// Publishes a person's App Home tab whenever they open it or press something on it.

import { within } from "../../../core/async/within.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { failureOf, failureText } from "../failure.ts";
import { retryOptionsOf } from "../post.ts";
import { checkView } from "../render/check.ts";
import { readVoteMemo } from "../render/memo.ts";
import { refusalMessage } from "../render/refusal.ts";
import { callbacks, homeView } from "../render/views.ts";
import { retrySlackCall } from "../retry.ts";
import type { SlackContext } from "./context.ts";
import { accountOf } from "./decode.ts";
import type { Incoming } from "./incoming.ts";

/** After this the view is out of date, and the person opens the tab again. */
const publishMs = 30_000;

/** A vote whose form was opened in no conversation came from Home, which must no longer ask for it. */
export async function refreshHomeAfterVote(
  talk: SlackContext,
  { callbackId, metadata, userId }: Extract<Incoming, { kind: "submission" }>,
): Promise<void> {
  if (callbackId === callbacks.vote && readVoteMemo(metadata)?.channelId === "") await handleHome(talk, userId);
}

export async function handleHome(talk: SlackContext, userId: string): Promise<void> {
  const shown = await within(talk.clock, 10_000, talk.surface.home(accountOf(userId, talk.home)), () => null);
  if (shown === null) return talk.log.warn("the home tab was not ready in time", { user: userId });
  const view = homeView(isRefusal(shown) ? refusalMessage(shown) : shown);
  const wrong = checkView(view);
  if (wrong.length > 0) throw new Error(`home tab over Slack's limits: ${wrong.join("; ")}`);
  try {
    // Publishing the same view twice is harmless.
    await retrySlackCall(retryOptionsOf(talk, publishMs, "views.publish"), () =>
      talk.clients.lookup.call("views.publish", { user_id: userId, view }),
    );
  } catch (error) {
    talk.log.warn("could not publish the home tab", { user: userId, why: failureText(failureOf(error)) });
  }
}
