// Combines Slack's directory with sign-in links to get a person's identity, assurance level and groups.

import type { GroupName } from "../core/ids.ts";
import { humanIdOf, type Person, toPersonRef } from "../core/person.ts";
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
  type MembershipStrength,
  membership,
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

/** Adds the link's data to a person from the directory. Names and addresses stay unchanged, and are only for display. */
function withLink(
  person: Person,
  linkContext: Omit<LinkContext, "clock" | "groups">,
  now: {
    readonly ms: number;
    readonly groups: readonly GroupConfig[];
  },
): Person {
  const { linkCache, groupMaxAgeMs, renewGroupsForMs, stepUpFreshForMs } = linkContext;
  const link = linkCache.forAccount(person.account)?.link ?? null;
  const facts = {
    groups: now.groups,
    userId: person.account.userId,
    direct: person.groups,
    link,
    now: now.ms,
    groupMaxAgeMs,
    renewGroupsForMs,
  };
  const memberships = membership(facts);
  const groupsWith = (...strengths: readonly MembershipStrength[]) =>
    memberships.filter(({ is }) => strengths.includes(is)).map(({ group }) => group);
  const human = humanIdOf(person.account, link);
  const others = linkCache.linkedIds(person.account).filter((id) => id !== human);
  const [weak, lapsed, unknown] = [groupsWith("weak"), groupsWith("lapsed"), unknownGroups(facts)];
  const unconfirmed = isStale(facts) ? groupsOfProvider(now.groups).filter((group) => weak.includes(group)) : [];
  return {
    ...person,
    human,
    subject: link === null ? null : { issuer: link.issuer, subject: link.subject },
    assurance: linkAssurance(link, now.ms, stepUpFreshForMs),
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

/** A person whom the directory refuses stays refused, so a link gives nothing to a deactivated account. */
export function linkedPeople<D extends CachingPeople>(directory: D, linkContext: LinkContext): D {
  const addLink = (person: Person | Refusal): Person | Refusal =>
    isRefusal(person)
      ? person
      : withLink(person, linkContext, { ms: linkContext.clock.now(), groups: linkContext.groups() });
  const person: People["person"] = async (userId) => addLink(await directory.person(userId));
  const several = async (userIds: readonly string[]): Promise<readonly (Person | Refusal)[]> =>
    (await (directory.several?.(userIds) ?? Promise.all(userIds.map(directory.person)))).map(addLink);
  return {
    ...directory,
    person,
    several,
    known: (userId) => {
      const cached = directory.known(userId);
      return cached === null ? null : addLink(cached);
    },
    members: async (group) => {
      const userIds = await groupMemberIds(directory, linkContext, group);
      if (isRefusal(userIds)) return userIds;
      const found = await several([...userIds]);
      const unknown = found.find((entry) => isRefusal(entry) && entry.code === "identity-unknown");
      if (unknown !== undefined && isRefusal(unknown)) return unknown;
      return found.flatMap((entry): Member[] => {
        if (isRefusal(entry)) return [];
        const { alsoKnownAs } = entry;
        const member = { ...toPersonRef(entry), ...(alsoKnownAs === undefined ? {} : { alsoKnownAs }) };
        if (entry.groups.includes(group)) return [member];
        return entry.lapsedGroups?.includes(group) === true ? [{ ...member, isLapsed: true }] : [];
      });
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
