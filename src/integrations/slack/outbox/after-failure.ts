// Decides whether a message that Slack did not take is retried or dropped.
// Slack adds error codes, so an unknown one is not retried forever.

import { backoffMs } from "../../../core/async/backoff.ts";
import type { OutboxRow } from "../../../core/records/outbox.ts";
import type { SlackSession } from "../connect.ts";
import { type Failure, isOutage, toFailure } from "../failure.ts";

export type RetryDecision =
  { readonly kind: "later"; readonly inMs: number } | { readonly kind: "drop"; readonly reason: string };

/** Codes that no retry changes. Source: docs.slack.dev/reference/methods, chat.* and conversations.open. */
const finalCodes: Readonly<Record<string, string>> = {
  channel_not_found: "the channel does not exist, or the bot is not in it: invite it with /invite",
  is_archived: "the channel is archived",
  is_inactive: "the channel is archived, frozen or deleted",
  msg_too_long: "Slack found the message too long",
  msg_blocks_too_long: "Slack found the message too long",
  invalid_blocks: "Slack did not accept the message's blocks",
  no_text: "the message is empty",
  posting_to_channel_denied: "the bot may not post in the channel",
  restricted_action: "a preference of the workspace forbids the bot to post there",
  restricted_action_read_only_channel: "the channel is read-only",
  restricted_action_thread_locked: "the thread is locked",
  restricted_action_non_threadable_channel: "the channel allows no threads",
  restricted_action_thread_only_channel: "the channel allows only replies in threads",
  cannot_reply_to_message: "the message takes no replies",
  user_not_in_channel: "the person is not in the channel",
  messages_tab_disabled: "the person's direct messages with the bot are off",
  missing_scope: "the app lacks a scope: install it again from its manifest",
  thread_not_found: "the thread is gone",
  user_not_found: "there is no such person",
  user_not_visible: "the bot can't see the person",
  user_disabled: "the person's account is deactivated",
  cannot_dm_bot: "it is a bot",
};

/** Any other code may be temporary, so it is retried for about two minutes. */
const maxRefusals = 9;

/** `refusals` counts how often Slack has refused this message, not counting outages. Only an outage is retried forever. */
export async function decideRetry(
  session: SlackSession,
  row: OutboxRow,
  { failure, refusals }: { readonly failure: Failure; readonly refusals: number },
): Promise<RetryDecision> {
  if (failure.kind === "rate-limited") return { kind: "later", inMs: failure.afterMs };
  if (failure.kind === "unknown") return { kind: "later", inMs: resendAfterMs(row.attempts) };
  if (isOutage(failure)) return { kind: "later", inMs: 30_000 };
  const { code } = failure;
  if (Object.hasOwn(finalCodes, code)) return { kind: "drop", reason: `${code}: ${finalCodes[code]}` };
  if (refusals >= maxRefusals) return { kind: "drop", reason: `${code}: Slack refused it ${refusals} times` };
  return code === "not_in_channel" ? joinAndRetry(session, row) : { kind: "later", inMs: resendAfterMs(refusals - 1) };
}

async function joinAndRetry(session: SlackSession, row: OutboxRow): Promise<RetryDecision> {
  try {
    await session.clients.lookup.call("conversations.join", { channel: row.to.channelId });
    return { kind: "later", inMs: 0 };
  } catch (error) {
    const failure = toFailure(error);
    if (failure.kind !== "refused" || isOutage(failure)) return { kind: "later", inMs: resendAfterMs(row.attempts) };
    return {
      kind: "drop",
      reason: `not_in_channel, and joining it was refused: ${failure.code}. Invite the bot with /invite`,
    };
  }
}

export function resendAfterMs(attempts: number): number {
  return backoffMs(attempts, { firstMs: 500, maxMs: 60_000 });
}
