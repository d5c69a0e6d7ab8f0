// Computes a person's groups, where each comes from, and which are unverified or expired.

import { memoizeWeak } from "../core/async/memoize.ts";
import type { GroupName } from "../core/ids.ts";
import type { Assurance, Link } from "../core/person.ts";
import { withNestedGroups, withParentGroups } from "../core/policy/groups.ts";
import type { GroupConfig } from "../core/policy/policy.ts";
import type { GroupMembershipStatus } from "../core/ports/identity.ts";
import { signInAgainHint } from "../core/sign-in-again.ts";
import { formatMinutesToDays } from "../core/time/format-age.ts";

export interface MembershipFacts {
  readonly groups: readonly GroupConfig[];
  readonly userId: string;
  /** The groups from Slack's directory and the configuration. */
  readonly direct: readonly GroupName[];
  readonly link: Link | null;
  readonly now: number;
  readonly groupMaxAgeMs: number;
  /** Absent while renewal is switched off. */
  readonly renewGroupsForMs?: number | undefined;
}

/**
 * `weak`: known only from Slack's user groups, so it does not count for rules that require sign-in. `lapsed`: known
 * only from an outdated sign-in, so it gives no rights.
 */
export type MembershipStrength = "sure" | "weak" | "lapsed";

/** Returns the person's groups in the policy's order, each with its strongest source. */
export function membership(
  facts: MembershipFacts,
): readonly { readonly group: GroupName; readonly is: MembershipStrength }[] {
  return facts.groups.flatMap(({ name: group }) => {
    const is = membershipIn(group, facts);
    return is === null ? [] : { group, is };
  });
}

/** Returns the strongest source of one group, or null if the person is not in it. */
export function membershipIn(name: GroupName, facts: MembershipFacts): MembershipStrength | null {
  const { groups, userId, direct, link } = facts;
  const nested = nestedByGroup(groups).get(name) ?? [];
  const isDirect = nested.some((group) => direct.includes(group.name));
  const isFromProvider = nested.some((group) => idpGroupNames(group, link).length > 0);
  if (!isDirect && !isFromProvider) return null;

  if (isFromProvider && !isStale(facts)) return "sure";
  if (nested.some((group) => group.members.includes(userId))) return "sure";
  return isDirect ? "weak" : "lapsed";
}

/** For each group: itself and the groups nested in it. */
const nestedByGroup = memoizeWeak((groups: readonly GroupConfig[]): ReadonlyMap<GroupName, readonly GroupConfig[]> => {
  const byName = new Map(groups.map((group) => [group.name, group]));
  const nestedIn = (name: GroupName) => withNestedGroups(groups, name).flatMap((inner) => byName.get(inner) ?? []);
  return new Map(groups.map(({ name }) => [name, nestedIn(name)]));
});

/**
 * Returns the provider's groups that the person may be in while their sign-in is missing or outdated. Restrictions on
 * these groups must still apply to the person.
 */
export function unknownGroups(facts: MembershipFacts): readonly GroupName[] {
  const { groups, link } = facts;
  if (link !== null && !isStale(facts)) return [];
  const ofProvider = groupsOfProvider(groups);
  if (ofProvider.length === 0) return [];
  const known = new Set(membership(facts).flatMap(({ group, is }) => (is === "lapsed" ? [] : [group])));
  return ofProvider.filter((name) => !known.has(name));
}

/** The groups that a sign-in can put somebody in. */
export function groupsOfProvider(groups: readonly GroupConfig[]): readonly GroupName[] {
  return withParentGroups(
    groups,
    groups.filter(({ idpGroups = [] }) => idpGroups.length > 0).map(({ name }) => name),
  );
}

/** Like `membership`, with the sources of each group as text. `provider` is the provider's title. */
export function describeMembership(facts: MembershipFacts, provider: string): readonly GroupMembershipStatus[] {
  const memberships = membership(facts);
  const isMember = (name: GroupName) => memberships.some(({ group }) => group === name);
  return memberships.map(({ group: name, is }) => {
    const group = facts.groups.find((candidate) => candidate.name === name);
    if (group === undefined) return { group: name, from: [], is };
    const isListed = group.members.includes(facts.userId);
    const bySlack = !isListed && group.slackUserGroup !== null && facts.direct.includes(name);
    return {
      group: name,
      from: [
        ...(isListed ? ["by the configuration"] : []),
        ...idpGroupNames(group, facts.link).map((idpGroup) => `by “${idpGroup}” of ${provider}`),
        ...(bySlack ? [`by Slack's user group ${group.slackUserGroup}`] : []),
        ...(group.groups ?? []).filter(isMember).map((inner) => `through ${inner}`),
      ],
      is,
    };
  });
}

function idpGroupNames({ idpGroups }: GroupConfig, link: Link | null): readonly string[] {
  return link === null ? [] : (idpGroups ?? []).filter((name) => link.groups.includes(name));
}

type AgeFacts = Pick<MembershipFacts, "link" | "now" | "groupMaxAgeMs" | "renewGroupsForMs">;

/** When the groups were read. A renewal counts only while renewal is switched on. */
function readAt({ seenAt, renewedAt = seenAt }: Link, { renewGroupsForMs }: AgeFacts): number {
  return renewGroupsForMs === undefined ? seenAt : renewedAt;
}

function isSessionOver({ seenAt }: Link, { now, renewGroupsForMs = Number.POSITIVE_INFINITY }: AgeFacts): boolean {
  return now - seenAt >= renewGroupsForMs;
}

/** Groups dated in the future, after a clock was set back, are stale too, because their age is unknown. */
export function isStale(facts: AgeFacts): boolean {
  const { link, now, groupMaxAgeMs } = facts;
  if (link === null) return false;
  const at = readAt(link, facts);
  return now - at >= groupMaxAgeMs || at > now || link.renewal === "refused" || isSessionOver(link, facts);
}

/** Returns a sentence with the command to type if the sign-in is outdated. Otherwise null. */
export function formatExpiredGroups(facts: MembershipFacts, provider: string): string | null {
  if (facts.link === null || !isStale(facts)) return null;
  return `Your groups from ${provider} have expired: ${formatWhyExpired(facts.link, facts)}. ${signInAgainHint}`;
}

function formatWhyExpired(link: Link, facts: AgeFacts): string {
  const { now, groupMaxAgeMs, renewGroupsForMs = 0 } = facts;
  if (link.renewal === "refused") return "it did not renew them";
  if (isSessionOver(link, facts))
    return `they are renewed for ${formatMinutesToDays(renewGroupsForMs)} after a sign-in`;
  return `they are ${formatMinutesToDays(now - readAt(link, facts))} old, and the limit is ${formatMinutesToDays(groupMaxAgeMs)}`;
}

export function linkAssurance(link: Link | null, now: number, stepUpFreshForMs: number): Assurance {
  if (link === null) return "directory";
  const { steppedUpAt } = link;
  const isFresh = steppedUpAt !== null && steppedUpAt <= now && now - steppedUpAt < stepUpFreshForMs;
  return isFresh ? "linked-step-up" : "linked";
}
