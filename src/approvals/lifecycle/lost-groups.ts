// Finds the groups that a request waits for but that are gone from the policy.
import type { GroupName } from "../../core/ids.ts";
import type { Need } from "../../core/policy/policy.ts";

/** Returns the missing groups that make approval impossible; none if it can still be approved. */
export function lostGroups(need: Need, policyGroups: ReadonlySet<GroupName>): readonly GroupName[] {
  if (need.kind === "votes")
    return need.groups.length === 0 || need.groups.some((group) => policyGroups.has(group)) ? [] : need.groups;
  const lost = need.of.map((part) => lostGroups(part, policyGroups));
  if (need.kind === "any" && lost.some((groups) => groups.length === 0)) return [];
  return [...new Set(lost.flat())];
}
