// Whether a request waits for groups that the policy no longer has.
import type { GroupName } from "../../core/ids.ts";
import type { Need } from "../../core/policy/policy.ts";

/** The groups without which it can never be approved; none where there is still a way. */
export function lostGroups(need: Need, known: ReadonlySet<GroupName>): readonly GroupName[] {
  if (need.kind === "votes")
    return need.groups.length === 0 || need.groups.some((group) => known.has(group)) ? [] : need.groups;
  const lost = need.of.map((part) => lostGroups(part, known));
  if (need.kind === "any" && lost.some((groups) => groups.length === 0)) return [];
  return [...new Set(lost.flat())];
}
