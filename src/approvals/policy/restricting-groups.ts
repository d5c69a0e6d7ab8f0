// Finds the groups that restrict their members. Unknown membership in these must not lift the restriction.
import type { GroupName } from "../../core/ids.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Policy } from "../../core/policy/policy.ts";
import { personVariables, testedGroups } from "../cel/groups.ts";

/**
 * Returns the groups that deny rules, approval rules or freezes match on, and the veto groups. Every other group only
 * permits, so treating a person as a non-member gives them nothing. An expression can negate any membership
 * (`!("contractors" in who.groups)`), so every group that it tests counts.
 */
export function restrictingGroups({
  rules,
  freezes,
  groups = [],
}: Pick<Policy, "rules" | "freezes"> & Partial<Pick<Policy, "groups">>): ReadonlySet<GroupName> {
  const groupsInExpression = ({ if: condition }: Match): readonly GroupName[] => {
    if (condition === undefined) return [];
    const tested = personVariables.map((whose) => testedGroups(condition.expression, whose));
    return groups.map((group) => group.name).filter((name) => tested.some((names) => names?.includes(name) !== false));
  };
  return new Set([
    ...rules.flatMap(({ match, effect }) => (effect.kind === "allow" ? [] : groupsIn(match))),
    ...rules.flatMap(({ effect }) => (effect.kind === "approvals" ? effect.requirement.vetoGroups : [])),
    ...freezes.flatMap(({ match }) => groupsIn(match)),
    ...[...rules, ...freezes].flatMap(({ match }) => groupsInExpression(match)),
  ]);
}

function groupsIn({ groups, beneficiary }: Match): readonly GroupName[] {
  return [...groups, ...(beneficiary?.groups ?? [])];
}
