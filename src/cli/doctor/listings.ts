// Measures Slack's listings, which are slow in a large workspace, against the bot's time limit for them.
import { isRefusal } from "../../core/refusal.ts";
import { type Api, listingMs } from "../../integrations/slack/clients.ts";
import { SlowListing } from "../../integrations/slack/failure.ts";
import type { Method } from "../../integrations/slack/scopes.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";

export interface ListingTiming {
  readonly method: Method;
  /** Null if Slack did not answer within the limit. */
  readonly ms: number | null;
}

type Listing = readonly [Method, Readonly<Record<string, unknown>>];

const channelListArgs = { types: "public_channel,private_channel", exclude_archived: true, limit: 999 };

/** This check runs before the others, which then get the same answers from the cache. */
export const checkListings: Check = async ({ slack, config }) => {
  if (slack?.open == null) return [];
  const { api, directory } = slack.open;
  const hasUserGroups = config.policy.groups.some(({ slackUserGroup }) => slackUserGroup !== null);
  const workspaceTimings = await timeListings(api, [
    ...(hasUserGroups ? [["usergroups.list", { include_users: true }] as const] : []),
    ["users.list", { limit: 999 }],
    ["users.conversations", channelListArgs],
    ["conversations.list", channelListArgs],
  ]);
  const channel = await directory([])
    .channelId(config.channels.approvals)
    .catch(() => null);
  const channelTimings = await timeListings(
    api,
    channel === null || isRefusal(channel)
      ? []
      : [
          ["conversations.members", { channel, limit: 999 }],
          ["conversations.history", { channel, limit: 100 }],
        ],
  );
  return listingFindings([...workspaceTimings, ...channelTimings]);
};

/** A listing that fails for another reason is left out: the checks of scopes, channels and groups report that. */
async function timeListings(api: Api, listings: readonly Listing[]): Promise<readonly ListingTiming[]> {
  const timings = listings.map(([method, args]) => {
    const startedAt = performance.now();
    return api.call(method, args).then(
      (): ListingTiming[] => [{ method, ms: performance.now() - startedAt }],
      (error: unknown): ListingTiming[] => (error instanceof SlowListing ? [{ method, ms: null }] : []),
    );
  });
  return (await Promise.all(timings)).flat();
}

export function listingFindings(timings: readonly ListingTiming[]): readonly Finding[] {
  if (timings.length === 0) return [];
  const topic = "listings";
  const times = timings.map(
    ({ method, ms }) => `${method} ${ms === null ? "no answer" : `${(ms / 1_000).toFixed(1)} s`}`,
  );
  const message = `One page takes: ${times.join(", ")}. The bot waits ${listingMs / 1_000} s for each.`;
  const slow = timings.filter(({ ms }) => ms === null || ms > listingMs / 2);
  if (slow.length === 0) return [ok(topic, message)];
  const groups = slow.find(({ method }) => method === "usergroups.list");
  const fix = "Check the network and any proxy between this machine and Slack.";
  if (groups === undefined) return [warn(topic, message, fix)];
  const groupsFix = `${fix} If usergroups.list stays slow, replace “slackUserGroup” with “members”.`;
  return [(groups.ms === null ? fail : warn)(topic, message, groupsFix)];
}
