// Looks up people, groups and channels in Slack's directory.
// Accounts are cached for a minute, and groups for the configured age.

import { memoizeWeak } from "../../core/async/memoize.ts";
import { withTimeout } from "../../core/async/timeout.ts";
import type { GroupName } from "../../core/ids.ts";
import type { Json, JsonObject } from "../../core/json/json.ts";
import { at, listAt, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import { type Person, type PersonRef, toPersonRef } from "../../core/person.ts";
import { withNestedGroups } from "../../core/policy/groups.ts";
import type { GroupConfig } from "../../core/policy/policy.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import type { Channel, People } from "../../core/ports/people.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { makeUserBatcher } from "./batch-users.ts";
import { makeCache } from "./cache.ts";
import { makeChannelNames } from "./channel-names.ts";
import type { Api } from "./clients.ts";
import { type DirectoryNotes, noteTaker } from "./directory-notes.ts";
import {
  channelFacts,
  checkMembership,
  displayName,
  markSilence,
  memberPerson,
  noSuchChannel,
  notAMember,
  refusedToken,
  unknownChannel,
  unknownIdentity,
  userFacts,
} from "./directory-rules.ts";
import { failureText, isTokenFailure, toFailure } from "./failure.ts";
import { type GroupList, makeGroupLookup, type PersonOf } from "./group-lookup.ts";
import { cursorPages } from "./pages.ts";
import { retryingApi } from "./retrying-api.ts";
import { makeUserGroups, NoSuchUserGroup, renewEveryMs } from "./user-groups.ts";
import type { SlackWorkspace } from "./workspace.ts";

export interface Directory extends People {
  /** The person from the cache (under a minute old), for answers that can't wait; null if not cached. */
  known(userId: string): Person | Refusal | null;
  knownChannel(channelId: string): Channel | Refusal | null;
  /** Looks up several people for a list. Their cached accounts may be as old as cached groups. */
  several(userIds: readonly string[]): Promise<readonly (Person | Refusal)[]>;
  /** The id of a channel given as `#name`, `name` or id; a refusal names it when there is none that the bot sees. */
  channelId(nameOrId: string): Promise<string | Refusal>;
  /** For display only, so a cached name of any age will do. The id if Slack does not say within a second. */
  nameOf(userId: string): Promise<string>;
  /** Reads the user groups at once, and again before they expire, until `signal` aborts. Never rejects. */
  keepGroupsFresh(signal: AbortSignal): Promise<void>;
}

export interface DirectorySettings {
  readonly api: Api;
  readonly home: SlackWorkspace;
  readonly clock: Clock;
  readonly log: Log;
  /** From the current policy, which may change while the bot runs. */
  readonly groups: () => readonly GroupConfig[];
  readonly groupMaxAgeMs: () => number;
  /**
   * Groups that restrict their members. If Slack lacks the user group of one, everybody is refused. Any other missing
   * group counts as empty.
   */
  readonly restricting: () => ReadonlySet<GroupName>;
  /** Absent where Slack's answers are not kept. */
  readonly notes?: DirectoryNotes;
}

const userMaxAgeMs = 60_000;
/** Executions within this time share one lookup: Slack allows some twenty user group calls a minute. */
const freshMs = 5_000;
/** A missing group is not requested again for every lookup of a person. */
const missingGroupRetryMs = 15_000;
/** Slack asks for waits of some seconds, and users give up on an answer after a minute. */
const retryForMs = 45_000;
const nameTimeoutMs = 1_000;

const isUserId = (id: string): boolean => /^[UW]/.test(id);
/** A user id in place of a channel's stands for what only that person sees, such as the web page. */
const directMessage: Channel = { name: "direct message", isDirect: true };

export function makeDirectory(settings: DirectorySettings): Directory {
  const { home, clock, log, groupMaxAgeMs } = settings;
  const api = retryingApi(settings.api, { clock, forMs: retryForMs });
  const notes = noteTaker(settings);
  const batcher = makeUserBatcher({
    api,
    clock,
    onUser: (userId, user, askedAt) => {
      users.learn(userId, { ...mapAt(userFacts(user)), askedAt }, askedAt);
      notes.listedUser(userId, user, askedAt);
    },
  });
  const users = makeCache<Json>({
    clock,
    maxAgeMs: () => userMaxAgeMs,
    max: 20_000,
    ask: (userId) => notes.stored(fetchAccount(userId)),
  });
  const channels = makeCache<Json>({
    clock,
    maxAgeMs: () => userMaxAgeMs,
    max: 10_000,
    ask: (channel) => notes.stored(notes.channel(channel, () => fetchChannel(channel))),
  });
  const listings = makeCache<true>({
    clock,
    maxAgeMs: () => userMaxAgeMs / 2,
    max: 1,
    async ask() {
      const query = { types: "public_channel,private_channel", exclude_archived: true, limit: 999 };
      let askedAt = 0;
      const pages = cursorPages((paging) => {
        askedAt = clock.now();
        return api.call("users.conversations", { ...query, ...paging });
      });
      for await (const page of pages)
        for (const channel of listAt(page, "channels")) {
          channels.learn(textAt(channel, "id"), channel, askedAt);
          notes.listedChannel(channel, askedAt);
        }
      return true;
    },
  });
  const groups = makeUserGroups({ api, clock, maxAgeMs: groupMaxAgeMs, onAnswer: notes.groups });
  const channelIds = makeChannelNames({ api, clock });
  const missingSince = new Map<GroupName, number>();
  const lookupIn = makeGroupLookup(toPerson);

  async function fetchAccount(userId: string): Promise<Json> {
    const askedAt = clock.now();
    const user = { ...mapAt(userFacts(await notes.unlessNoUser(userId, batcher.ask(userId)))), askedAt };
    // This notes the answer, even if the lookup of the groups fails.
    readAccount(user);
    return user;
  }

  async function fetchChannel(channel: string): Promise<Json> {
    return at(await api.call("conversations.info", { channel }), "channel") ?? null;
  }

  /** Whether Slack lacked the group a moment ago. It then counts as empty. */
  function wasRecentlyMissing({ name }: GroupConfig): boolean {
    const ageMs = clock.now() - (missingSince.get(name) ?? Number.POSITIVE_INFINITY);
    return ageMs >= 0 && ageMs < missingGroupRetryMs;
  }

  /** Checks membership for authorization. Throws if Slack is unreachable, or if a restricting group is missing. */
  async function isMember(userId: string, group: GroupConfig): Promise<boolean> {
    if (wasRecentlyMissing(group)) return false;
    try {
      return (await fetchGroupMembers(group)).includes(userId) || group.members.includes(userId);
    } catch (error) {
      if (!isMissing(error) || settings.restricting().has(group.name)) throw error;
      // Several lookups may have waited for the same answer, so only the first one logs.
      if (!wasRecentlyMissing(group))
        log.warn("user group not found in slack: the group is empty", {
          group: group.name,
          why: failureText(toFailure(error)),
        });
      missingSince.set(group.name, clock.now());
      return false;
    }
  }

  /** The user ids in its Slack user group. Throws when that cannot be known. */
  async function fetchGroupMembers({ slackUserGroup }: GroupConfig): Promise<readonly string[]> {
    return slackUserGroup === null ? [] : groups.members(slackUserGroup);
  }

  /** Each answer of Slack is read once, since every card lists the approvers again. */
  const readAccount = memoizeWeak((user: JsonObject): Person | Refusal => {
    const userId = textAt(user, "id");
    const why = checkMembership(user, home);
    const at = numberAt(user, 0, "askedAt");
    if (why !== null) {
      notes.person(userId, { kind: "no-member", why }, at);
      return notAMember(why, textAt(user, "name") || undefined);
    }

    const facts = { kind: "member", name: displayName(user), zone: textAt(user, "tz") || "UTC" } as const;
    notes.person(userId, facts, at);
    return memberPerson(home, userId, facts);
  });

  function toPerson(user: Json, memberOf: readonly GroupName[]): Person | Refusal {
    const found = readAccount(mapAt(user));
    return isRefusal(found) ? found : { ...found, groups: memberOf };
  }

  /** Returns a lookup in the groups that are cached now, or null if one is missing or expired. */
  function peekGroups(): PersonOf | null {
    const lists: GroupList[] = [];
    for (const group of settings.groups()) {
      if (wasRecentlyMissing(group)) continue;
      const listed = group.slackUserGroup === null ? group.members : groups.peek(group.slackUserGroup);
      if (listed === null) return null;
      lists.push({ group, listed });
    }
    return lookupIn(lists);
  }

  /** Uses the cache only. Returns null if anything is missing or expired. */
  function peekPerson(userId: string, personOf: PersonOf | null): Person | Refusal | null {
    const user = users.peek(userId);
    return user === null || personOf === null ? null : personOf(userId, mapAt(user));
  }

  const known = (userId: string): Person | Refusal | null => peekPerson(userId, peekGroups());

  async function person(userId: string): Promise<Person | Refusal> {
    return known(userId) ?? lookUp(userId, userMaxAgeMs);
  }

  async function lookUp(userId: string, maxAgeMs: number): Promise<Person | Refusal> {
    try {
      const user = await users.get(userId, maxAgeMs);
      const found = await Promise.all(
        settings.groups().map(async (group) => ((await isMember(userId, group)) ? [group.name] : [])),
      );
      return toPerson(user, found.flat());
    } catch (error) {
      const failure = toFailure(error);
      log.warn("slack's directory did not answer", { user: userId, why: failureText(failure) });
      if (failure.kind === "refused" && failure.code === "user_not_found") return notAMember("an unknown");
      if (failure.kind === "refused" && isTokenFailure(failure.code)) return refusedToken(failure.code);
      return markSilence(error, unknownIdentity("that person", error));
    }
  }

  const several: Directory["several"] = async (userIds) => {
    const personOf = peekGroups();
    const cached = userIds.map((userId) => peekPerson(userId, personOf));
    // `Promise.all` would make a promise for each member of a group, on every card.
    if (cached.every((found) => found !== null)) return cached;

    const maxAgeMs = Math.max(userMaxAgeMs, groupMaxAgeMs());
    return Promise.all(userIds.map((userId, index) => cached[index] ?? lookUp(userId, maxAgeMs)));
  };

  return {
    person,
    several,
    members: async (name) => {
      const group = settings.groups().find((entry) => entry.name === name);
      if (group === undefined)
        return withWrongValue(name, {
          ...refuse(
            "identity-unknown",
            `There is no group “${name}”.`,
            `The groups are: ${settings
              .groups()
              .map((entry) => entry.name)
              .join(", ")}.`,
          ),
          cause: "no-such-name",
        });
      try {
        const found = await several([...new Set([...group.members, ...(await fetchGroupMembers(group))])]);
        const unknown = found.find((member) => isRefusal(member) && member.code === "identity-unknown");
        if (unknown !== undefined && isRefusal(unknown)) return unknown;
        return found.flatMap((member): PersonRef[] => (isRefusal(member) ? [] : [toPersonRef(member)]));
      } catch (error) {
        log.warn("could not read a group's members", { group: name, why: failureText(toFailure(error)) });
        return markSilence(error, unknownIdentity(`in the group ${name}`, error));
      }
    },
    loadChannels: () =>
      notes.stored(listings.get("")).then(
        () => undefined,
        () => undefined,
      ),
    channel: async (channelId, maxAgeMs) => {
      if (isUserId(channelId)) return directMessage;
      try {
        return channelFacts(await channels.get(channelId, maxAgeMs), home);
      } catch (error) {
        const failure = toFailure(error);
        log.warn("could not read a channel from slack", { channel: channelId, why: failureText(failure) });
        const code = failure.kind === "refused" ? failure.code : "";
        return isTokenFailure(code) ? refusedToken(code) : markSilence(error, unknownChannel(channelId, code));
      }
    },
    nameOf: async (userId) => {
      if (!isUserId(userId)) return userId;
      const fetchUser = (): Promise<Json> => users.get(userId).catch(() => null);
      const user =
        users.peek(userId, Number.POSITIVE_INFINITY) ??
        (await withTimeout(clock, nameTimeoutMs, fetchUser(), () => null));
      return displayName(user) || userId;
    },
    keepGroupsFresh: async (signal) => {
      while (!signal.aborted) {
        if (settings.groups().some(({ slackUserGroup }) => slackUserGroup !== null))
          // A command that needs them asks again, and reports the failure.
          await groups
            .renew()
            .catch((error) => log.debug("user groups were not renewed", { why: failureText(toFailure(error)) }));
        await clock.wait(renewEveryMs(groupMaxAgeMs()), signal);
      }
    },
    known,
    knownChannel: (channelId) => {
      if (isUserId(channelId)) return directMessage;
      const channel = channels.peek(channelId);
      return channel === null ? null : channelFacts(channel, home);
    },
    forget: (userIds, names) => {
      for (const userId of userIds) users.forget(userId, freshMs);
      const below = new Set(names.flatMap((name) => withNestedGroups(settings.groups(), name)));
      if (settings.groups().some(({ name, slackUserGroup }) => below.has(name) && slackUserGroup !== null))
        groups.forget(freshMs);
    },
    channelId: async (nameOrId) => {
      const name = nameOrId.replace(/^#/, "");
      if (/^[CGD][A-Z0-9]{6,}$/.test(name)) return name;
      const channelId = await channelIds(name);
      if (channelId !== null) await notes.channelId(name, channelId);
      return channelId ?? noSuchChannel(name);
    },
  };
}

/** True only if Slack itself said so. If Slack is unreachable, nothing is known about the group. */
function isMissing(error: unknown): boolean {
  if (error instanceof NoSuchUserGroup) return true;
  const failure = toFailure(error);
  return failure.kind === "refused" && !isTokenFailure(failure.code);
}
