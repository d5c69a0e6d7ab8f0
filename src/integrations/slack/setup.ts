// Lists what `init` offers from a Slack workspace, and prepares the channels that the admin picked.
import { at, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { makeCalls } from "./channels/calls.ts";
import { invite } from "./channels/channel.ts";
import type { Api } from "./clients.ts";
import { toFailure } from "./failure.ts";
import { allItems } from "./pages.ts";
import type { Method } from "./scopes.ts";

export interface ListedChannel {
  readonly id: string;
  readonly name: string;
  readonly isPrivate: boolean;
  readonly isMember: boolean;
  /** People of other organisations read it. */
  readonly isShared: boolean;
}

export interface ListedPerson {
  readonly id: string;
  readonly handle: string;
  readonly name: string;
}

export interface ListedUserGroup {
  readonly id: string;
  readonly handle: string;
  readonly members: readonly string[];
}

/** Source: docs.slack.dev/app-manifests/configuring-apps-with-app-manifests#sharing_manifests */
export function newAppLink(manifest: Json): string {
  return `https://api.slack.com/apps?new_app=1&manifest_json=${encodeURIComponent(JSON.stringify(manifest))}`;
}

/** Source: docs.slack.dev/authentication/using-token-rotation */
export const rotatingToken = {
  is: (token: string): boolean => /^xoxe[.-]/.test(token),
  problem: "SLACK_BOT_TOKEN is a rotating token. It expires after 12 hours, and the bot can't renew it.",
  fix: "Slack can't turn token rotation off again: create a new app, and leave it off there.",
} as const;

export async function listChannels(api: Api): Promise<readonly ListedChannel[]> {
  const filter = { types: "public_channel,private_channel", exclude_archived: true };
  return (await allPages(api, "conversations.list", "channels", filter)).map((channel) => ({
    id: textAt(channel, "id"),
    name: textAt(channel, "name"),
    isPrivate: at(channel, "is_private") === true,
    isMember: at(channel, "is_member") === true,
    isShared: hasAny(channel, ["is_ext_shared", "is_pending_ext_shared"]),
  }));
}

/** Full members only: guests, bots and people of other organisations can't request or approve. */
export async function listPeople(api: Api): Promise<readonly ListedPerson[]> {
  const leftOut = ["deleted", "is_bot", "is_restricted", "is_ultra_restricted", "is_stranger"];
  return (await allPages(api, "users.list", "members", {}))
    .filter((user) => textAt(user, "id") !== "USLACKBOT" && !hasAny(user, leftOut))
    .map((user) => ({
      id: textAt(user, "id"),
      handle: textAt(user, "name"),
      name: textAt(user, "profile", "real_name") || textAt(user, "real_name") || textAt(user, "name"),
    }));
}

/** Empty on Slack's free plan, which has no user groups. */
export async function listUserGroups(api: Api): Promise<readonly ListedUserGroup[]> {
  const answer = await api.call("usergroups.list", { include_users: true }).catch((error: unknown) => {
    const failure = toFailure(error);
    if (failure.kind === "refused" && /^(plan_upgrade_required|paid_teams_only)$/.test(failure.code)) return {};
    throw error;
  });
  return listAt(answer, "usergroups").map((group) => ({
    id: textAt(group, "id"),
    handle: textAt(group, "handle"),
    members: listAt(group, "users").map((id) => textAt(id)),
  }));
}

export async function joinChannel(api: Api, { id, isMember }: ListedChannel): Promise<void> {
  if (!isMember) await api.call("conversations.join", { channel: id });
}

export interface CreatedChannel {
  readonly id: string;
  /** The bot's own user. */
  readonly creator: string;
}

export async function createChannel(api: Api, name: string): Promise<CreatedChannel> {
  const answer = await api.call("conversations.create", { name, is_private: true });
  return { id: textAt(answer, "channel", "id"), creator: textAt(answer, "channel", "creator") };
}

/** Returns the people who are still not members afterwards. */
export function inviteToChannel(
  { api, clock }: { readonly api: Api; readonly clock: Clock },
  { id, creator }: CreatedChannel,
  people: readonly string[],
): Promise<readonly string[]> {
  return invite(makeCalls(api, clock, creator), id, people);
}

const hasAny = (object: Json, flags: readonly string[]): boolean => flags.some((flag) => at(object, flag) === true);

function allPages(api: Api, method: Method, key: string, args: object): Promise<readonly Json[]> {
  return allItems(key, (paging) => api.call(method, { ...args, ...paging }));
}
