// Checks that every group can be resolved, and that each approver group has a member.
import type { Config } from "../../core/config/config.ts";
import type { GroupName } from "../../core/ids.ts";
import type { GroupConfig, Need } from "../../core/policy/policy.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Api } from "../../integrations/slack/clients.ts";

import { toFailure } from "../../integrations/slack/failure.ts";
import { type Check, type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";

export const checkGroups: Check = async (context) => {
  const { breakGlass } = context.config.policy;
  const approverGroups = votingGroups(context.config.policy);
  if (breakGlass !== undefined) approverGroups.add(breakGlass.review.group);
  return Promise.all(
    context.config.policy.groups
      .filter(({ isFormer }) => isFormer !== true)
      .map((group) => checkGroup(context, group, approverGroups.has(group.name))),
  );
};

/** The groups that approve or veto requests. */
export function votingGroups({ rules }: Config["policy"]): Set<GroupName> {
  return new Set(
    rules.flatMap(({ effect }) =>
      effect.kind === "approvals" ? [...needGroups(effect.requirement.need), ...effect.requirement.vetoGroups] : [],
    ),
  );
}

function needGroups(need: Need): readonly GroupName[] {
  if (need.kind !== "votes") return need.of.flatMap(needGroups);
  // Without `from`, no single group is needed.
  return need.isDefault ? [] : need.groups;
}

async function checkGroup({ slack }: CheckContext, group: GroupConfig, isApproverGroup: boolean): Promise<Finding> {
  const topic = `group ${group.name}`;
  if (slack === null || slack.open === null)
    return fail(topic, "Skipped: Slack rejected the bot's token.", "Fix the bot token first.");
  const members = await slack.open.directory([group]).members(group.name);
  if (isRefusal(members) && members.cause === "slow-listing")
    return fail(topic, members.message, "The line about listings says what to do.");
  if (isRefusal(members))
    return fail(
      topic,
      group.slackUserGroup === null
        ? "Can't read its members: Slack does not know their ids."
        : `Can't read its members: Slack returns none for the user group ${group.slackUserGroup}.`,
      group.slackUserGroup === null
        ? "Copy the members' ids again: Slack profile, ⋮, Copy member ID."
        : "Check that the user group exists, is enabled, and is written as its handle or id (S…).",
    );
  const ids = new Set(members.map((member) => member.userId));
  const inactive = group.members.filter((id) => !ids.has(id));
  const unknownIds = await findUnknownUserIds(slack.open.api, inactive);
  if (unknownIds.length > 0)
    return fail(
      topic,
      `${members.length} can approve. Slack has no user with the id ${unknownIds.join(", ")}.`,
      "Copy the id again: Slack profile, ⋮, Copy member ID.",
    );
  const listed = group.members.length;
  const active = members.length;
  const memberSources = [...(group.idpGroups ?? []), ...(group.groups ?? [])];
  if (active === 0 && memberSources.length > 0)
    return ok(topic, `Its members come from ${memberSources.join(", ")}. They are known once they have signed in.`);
  if (active === 0 && isApproverGroup)
    return fail(
      topic,
      "Nobody in it can approve, but rules need its approval.",
      "Add full members of this workspace to it, by member id or in its Slack user group.",
    );
  if (active === 0)
    return warn(topic, "The group is empty.", "Add members, or remove the group from the configuration.");
  if (inactive.length > 0)
    return warn(
      topic,
      `${active} can approve. ${inactive.join(", ")} of ${listed} listed can't: guests, bots, deactivated or unknown accounts.`,
      "Remove them from the configuration, or reactivate them in Slack.",
    );
  return ok(topic, `${active} ${active === 1 ? "person" : "people"} can approve.`);
}

async function findUnknownUserIds(api: Api, ids: readonly string[]): Promise<readonly string[]> {
  const results = await Promise.all(
    ids.map(async (user) => {
      try {
        await api.call("users.info", { user });
        return null;
      } catch (error) {
        const failure = toFailure(error);
        return failure.kind === "refused" && failure.code === "user_not_found" ? user : null;
      }
    }),
  );
  return results.filter((id) => id !== null);
}
