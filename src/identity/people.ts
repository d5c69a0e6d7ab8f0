// Combines Slack's directory with sign-in links to get a person's identity, assurance level and groups.

import type { GroupName } from "../core/ids.ts";
import { humanIdOf, type Person } from "../core/person.ts";
import { withNestedGroups } from "../core/policy/groups.ts";
import type { GroupConfig } from "../core/policy/policy.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Member, People } from "../core/ports/people.ts";
import { isRefusal, type Refusal } from "../core/refusal.ts";
import type { LinkCache } from "./link-cache.ts";
import {
  groupsOfProvider,
  isStale,
  linkAssurance,
  type MembershipFacts,
  type MembershipStrength,
  membership,
  membershipIn,
  unknownGroups,
} from "./membership.ts";

/** A directory that can also answer at once from its cache. */
export interface CachingPeople extends People {
  known(userId: string): Person | Refusal | null;
  /** Looks up several people at once, if the directory has a cheaper way than one by one. */
  several?(userIds: readonly string[]): Promise<readonly (Person | Refusal)[]>;
}

export interface LinkContext {
  readonly linkCache: LinkCache;
  /** The groups of the policy in force. */
  readonly groups: () => readonly GroupConfig[];
  readonly clock: Clock;
  readonly groupMaxAgeMs: number;
  readonly renewGroupsForMs?: number;
  readonly stepUpFreshForMs: number;
}

function membershipFacts({ account, groups }: Person, linkContext: LinkContext): MembershipFacts {
  return {
    groups: linkContext.groups(),
    userId: account.userId,
    direct: groups,
    link: linkContext.linkCache.forAccount(account)?.link ?? null,
    now: linkContext.clock.now(),
    groupMaxAgeMs: linkContext.groupMaxAgeMs,
    renewGroupsForMs: linkContext.renewGroupsForMs,
  };
}

/** Adds the link's data to a person from the directory. Names and addresses stay unchanged, and are only for display. */
function withLink(person: Person, linkContext: LinkContext): Person {
  const { linkCache, stepUpFreshForMs } = linkContext;
  const facts = membershipFacts(person, linkContext);
  const { link } = facts;
  const memberships = membership(facts);
  const groupsWith = (...strengths: readonly MembershipStrength[]) =>
    memberships.filter(({ is }) => strengths.includes(is)).map(({ group }) => group);
  const human = humanIdOf(person.account, link);
  const others = linkCache.linkedIds(person.account).filter((id) => id !== human);
  const [weak, lapsed, unknown] = [groupsWith("weak"), groupsWith("lapsed"), unknownGroups(facts)];
  const unconfirmed = isStale(facts) ? groupsOfProvider(facts.groups).filter((group) => weak.includes(group)) : [];
  return {
    ...person,
    human,
    subject: link === null ? null : { issuer: link.issuer, subject: link.subject },
    assurance: linkAssurance(link, facts.now, stepUpFreshForMs),
    groups: groupsWith("sure", "weak"),
    ...(weak.length === 0 ? {} : { weakGroups: weak }),
    ...(lapsed.length === 0 ? {} : { lapsedGroups: lapsed }),
    ...(unknown.length === 0 ? {} : { unknownGroups: unknown }),
    ...(unconfirmed.length === 0 ? {} : { unconfirmedGroups: unconfirmed }),
    ...(link === null ? {} : { link }),
    ...(isStale(facts) ? { isLapsed: true } : {}),
    ...(others.length === 0 ? {} : { alsoKnownAs: others }),
  };
}

/** Null if the person is not in the group. Every card lists whole groups, so this computes only what a list needs. */
function toMember(person: Person, group: GroupName, linkContext: LinkContext): Member | null {
  const facts = membershipFacts(person, linkContext);
  const strength = membershipIn(group, facts);
  if (strength === null) return null;
  const human = humanIdOf(person.account, facts.link);
  const others = linkContext.linkCache.linkedIds(person.account).filter((id) => id !== human);
  const ref = { human, userId: facts.userId, name: person.name };
  const member = others.length === 0 ? ref : { ...ref, alsoKnownAs: others };
  return strength === "lapsed" ? { ...member, isLapsed: true } : member;
}

/** A person whom the directory refuses stays refused, so a link gives nothing to a deactivated account. */
export function linkedPeople<D extends CachingPeople>(directory: D, linkContext: LinkContext): D {
  const addLink = (person: Person | Refusal): Person | Refusal =>
    isRefusal(person) ? person : withLink(person, linkContext);
  const person: People["person"] = async (userId) => addLink(await directory.person(userId));
  const lookUp = (userIds: readonly string[]): Promise<readonly (Person | Refusal)[]> =>
    directory.several?.(userIds) ?? Promise.all(userIds.map(directory.person));
  return {
    ...directory,
    person,
    several: async (userIds) => (await lookUp(userIds)).map(addLink),
    known: (userId) => {
      const cached = directory.known(userId);
      return cached === null ? null : addLink(cached);
    },
    members: async (group) => {
      const userIds = await groupMemberIds(directory, linkContext, group);
      if (isRefusal(userIds)) return userIds;
      const found = await lookUp([...userIds]);
      const unknown = found.find((entry) => isRefusal(entry) && entry.code === "identity-unknown");
      if (unknown !== undefined && isRefusal(unknown)) return unknown;
      return found
        .map((entry) => (isRefusal(entry) ? null : toMember(entry, group, linkContext)))
        .filter((member) => member !== null);
    },
  };
}

async function groupMemberIds(
  directory: People,
  linkContext: LinkContext,
  name: GroupName,
): Promise<ReadonlySet<string> | Refusal> {
  const groups = linkContext.groups();
  const userIds = new Set<string>();
  for (const subgroup of withNestedGroups(groups, name)) {
    const listed = await directory.members(subgroup);
    if (isRefusal(listed)) return listed;
    for (const { userId } of listed) userIds.add(userId);
    const idpGroups = groups.find((group) => group.name === subgroup)?.idpGroups ?? [];
    for (const { userId } of linkContext.linkCache.inGroups(idpGroups)) userIds.add(userId);
  }
  return userIds;
}
