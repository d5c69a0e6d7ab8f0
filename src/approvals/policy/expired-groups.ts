// Says whether a rule depends on groups that the requester's expired sign-in leaves unknown.
import type { Match } from "../../core/policy/match.ts";
import type { PolicyRequester } from "../../core/policy/policy.ts";
import { testedGroups } from "../cel/groups.ts";
import { requiresSignIn } from "./match-who.ts";

export function dependsOnExpiredGroups(match: Match, who: PolicyRequester): boolean {
  if (!who.subject) return false;
  const unconfirmed = requiresSignIn(match) ? (who.unconfirmedGroups ?? []) : [];
  const expired: readonly string[] = [...(who.unknownGroups ?? []), ...unconfirmed];
  if (expired.length === 0) return false;
  const isKnown = match.groups.some((group) => who.groups.includes(group) && !expired.includes(group));
  // null: the condition may look at any group.
  const inCondition = match.if === undefined ? [] : (testedGroups(match.if.expression, "who") ?? expired);
  return [...(isKnown ? [] : match.groups), ...inCondition].some((group) => expired.includes(group));
}
