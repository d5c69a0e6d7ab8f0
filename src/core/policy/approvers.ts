// Says who approves where a rule's `from` names no group: the members of all groups, or the whole workspace.

import { asGroupName, type GroupName } from "../ids.ts";
import type { GroupConfig, Need, Rule } from "./policy.ts";

type Votes = Extract<Need, { kind: "votes" }>;

/** The value of `from` for the whole workspace. No group can have a name with spaces. */
export const wholeWorkspace = "anybody in the workspace";

/** Takes the place of the groups of a policy that has none, since an empty list would mean anybody. */
const noGroup: GroupName = asGroupName("a configured group");

/** Takes the rule with each `from` as it was written. */
export function resolveApprovers(rule: Rule, groups: readonly GroupConfig[]): Rule {
  const names = groups.filter(({ isFormer }) => isFormer !== true).map(({ name }) => name);
  return mapRuleVotes(rule, (votes) => {
    if (votes.groups.length === 0) return { ...votes, groups: names.length > 0 ? names : [noGroup], isDefault: true };
    return votes.groups.every((group) => group === wholeWorkspace) ? { ...votes, groups: [] } : votes;
  });
}

/** The rule with the whole workspace where it has no `from`. */
export function openToWorkspace(rule: Rule): Rule {
  return mapRuleVotes(rule, ({ isDefault, ...votes }) => (isDefault ? { ...votes, groups: [] } : votes));
}

export function hasDefaultApprovers({ effect }: Rule): boolean {
  return effect.kind === "approvals" && someVotes(effect.requirement.need, ({ isDefault }) => isDefault === true);
}

export function asksWorkspace(need: Need): boolean {
  return someVotes(need, ({ groups }) => groups.length === 0);
}

/** The need with each of its votes changed. */
export function mapVotes(need: Need, change: (votes: Votes) => Votes): Need {
  return need.kind === "votes" ? change(need) : { ...need, of: need.of.map((part) => mapVotes(part, change)) };
}

function someVotes(need: Need, test: (votes: Votes) => boolean): boolean {
  return need.kind === "votes" ? test(need) : need.of.some((part) => someVotes(part, test));
}

function mapRuleVotes(rule: Rule, change: (votes: Votes) => Votes): Rule {
  if (rule.effect.kind !== "approvals") return rule;
  const { requirement } = rule.effect;
  const need = mapVotes(requirement.need, change);
  return { ...rule, effect: { kind: "approvals", requirement: { ...requirement, need } } };
}
