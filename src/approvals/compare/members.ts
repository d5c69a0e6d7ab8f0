// Lists the members of all groups, with their groups before and after a change.

import type { Config } from "../../core/config/config.ts";
import type { GroupName } from "../../core/ids.ts";
import { withParentGroups } from "../../core/policy/groups.ts";
import { both, type Pair } from "./pair.ts";

/** People, Slack user groups or provider groups that the file lists in the same groups. */
interface Members {
  readonly names: readonly string[];
  readonly groups: Pair<readonly GroupName[]>;
}

export const slackGroup = "Slack user group ";
const providerGroup = "provider group ";

export const isPerson = (member: string): boolean =>
  !member.startsWith(slackGroup) && !member.startsWith(providerGroup);

export function listMembers(configs: Pair<Config>): readonly Members[] {
  const listed = new Map<string, Pair<GroupName[]>>();
  both(configs, ({ policy }, side) => {
    for (const { name, members, idpGroups = [], slackUserGroup } of policy.groups) {
      const fromSlack = slackUserGroup === null ? [] : [slackGroup + slackUserGroup];
      for (const member of [...members, ...fromSlack, ...idpGroups.map((group) => providerGroup + group)]) {
        if (!listed.has(member)) listed.set(member, [[], []]);
        listed.get(member)?.[side].push(name);
      }
    }
  });
  const alike = Map.groupBy(listed, ([name, groups]) => JSON.stringify([name.startsWith(slackGroup), groups]));
  return [...alike.values()].map((all) => ({
    names: all.map(([name]) => name),
    groups: both(configs, ({ policy }, side) => withParentGroups(policy.groups, all[0]?.[1][side] ?? []).toSorted()),
  }));
}
