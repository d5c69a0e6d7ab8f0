// Creates and archives an incident's Slack channel, and invites its members.
// Slack has no idempotency keys, so a repeated call checks the current state.
import { at, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import { type IncidentChannels, TryLater } from "../../../core/ports/incident-channels.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { Calls } from "./calls.ts";

/** `created` is by Slack's clock, `since` by ours. */
const skewMs = 3 * minuteMs;
/** Source: docs.slack.dev/reference/methods/conversations.invite */
const invitesPerCall = 100;
/** These are about one of the invited people, not about the call. */
const inviteeErrors = [
  "already_in_channel",
  "cant_invite",
  "cant_invite_self",
  "user_not_found",
  "user_is_restricted",
  "ura_max_channels",
  "org_user_not_in_team",
  "invitee_cant_see_channel",
  "no_external_invite_permission",
];

export async function create(
  calls: Calls,
  { name, isPrivate, since }: Parameters<IncidentChannels["create"]>[0],
): Promise<{ readonly channelId: string } | "taken"> {
  const answer = await calls.unless(["name_taken"], "conversations.create", { name, is_private: isPrivate });
  if (answer !== null) {
    const channelId = textAt(answer, "channel", "id");
    if (channelId === "") throw new TryLater("Slack did not name the new channel", 2_000);
    return { channelId };
  }
  const types = isPrivate ? "private_channel" : "public_channel";
  const joined = await calls.all("channels", "users.conversations", { types, exclude_archived: true });
  const found = joined.find((channel) => textAt(channel, "name") === name);
  const isOurChannel =
    textAt(found, "creator") === calls.botUserId && numberAt(found, 0, "created") * 1_000 >= since - skewMs;
  return isOurChannel ? { channelId: textAt(found, "id") } : "taken";
}

/** Returns the users who are still not members afterwards. */
export async function invite(calls: Calls, channel: string, userIds: readonly string[]): Promise<readonly string[]> {
  const invitees = [...new Set(userIds)].filter((id) => id !== calls.botUserId);
  const unconfirmed: string[] = [];
  for (let from = 0; from < invitees.length; from += invitesPerCall) {
    const users = invitees.slice(from, from + invitesPerCall);
    const answer = await calls.unless(inviteeErrors, "conversations.invite", {
      channel,
      users: users.join(","),
      force: true,
    });
    if (answer === null || listAt(answer, "errors").length > 0) unconfirmed.push(...users);
  }
  if (unconfirmed.length === 0) return [];
  // Slack does not always say whom an error is about.
  const present = new Set(await members(calls, channel));
  return unconfirmed.filter((id) => !present.has(id));
}

export async function members(calls: Calls, channel: string): Promise<readonly string[]> {
  const all = await calls.all("members", "conversations.members", { channel });
  return all.filter((id) => typeof id === "string").filter((id) => id !== calls.botUserId);
}

export async function state(calls: Calls, channel: string): Promise<"open" | "archived" | "gone"> {
  const info = await calls.unless(["channel_not_found"], "conversations.info", { channel });
  if (info === null) return "gone";
  return at(info, "channel", "is_archived") === true ? "archived" : "open";
}

export async function archive(calls: Calls, channel: string): Promise<null> {
  calls.checkPause("conversations.archive");
  // Archiving ends the bot's membership, so a second call may be answered with not_in_channel.
  if (at(await calls.call("conversations.info", { channel }), "channel", "is_archived") === true) return null;
  await calls.unless(["already_archived"], "conversations.archive", { channel });
  return null;
}
