// An in-memory copy of all account links, current and ended.
// An account's identity must be known at once, even while the disk is unavailable.
import { memoizeWeak } from "../core/async/memoize.ts";
import type { HumanId } from "../core/ids.ts";
import { humanIdOf, type SlackAccount, type Subject } from "../core/person.ts";
import type { AccountLink } from "../core/records/sign-in.ts";

/**
 * A copy of the store's links. After committing a change to one, call `keep` before awaiting anything else. Another
 * replica's commits arrive a second or two later.
 */
export interface LinkCache {
  /** Returns the account's active link to the configured provider, or null. */
  forAccount(account: SlackAccount): AccountLink | null;
  ofSubject(subject: Subject): AccountLink | null;
  /** Returns the account's link to another provider, if that link has not ended. */
  outdated(account: SlackAccount): AccountLink | null;
  /** Returns the accounts that the provider lists in one of these groups. */
  inGroups(idpGroups: readonly string[]): readonly SlackAccount[];
  /** The links that have a refresh token, of any provider. */
  renewing(): readonly AccountLink[];
  /** Returns the ids of all accounts and subjects that were ever linked to this account, directly or not, including its own. */
  linkedIds(account: SlackAccount): readonly HumanId[];
  /** Stores a committed link, unless a later revision of it is already known. */
  keep(link: AccountLink): void;
}

/** Every card looks up each member of a group, and a new string would be hashed each time. */
const accountId = memoizeWeak((account: SlackAccount): HumanId => humanIdOf(account, null));

/** Links to another issuer give no rights. If `issuer` is null, no provider is configured and no link gives rights. */
export function makeLinkCache(links: readonly AccountLink[], issuer: string | null): LinkCache {
  const byId = new Map(links.map((link) => [link.id, link]));
  const active = { accounts: new Map<string, AccountLink>(), subjects: new Map<string, AccountLink>() };
  /** Ids that were linked to one another. */
  const joined = new Map<HumanId, Set<HumanId>>();
  const index = (link: AccountLink): void => {
    const ids = [humanIdOf(link.account, null), humanIdOf(link.account, link.link)] as const;
    join(joined, ids[0], ids[1]);
    join(joined, ids[1], ids[0]);
    for (const [map, key] of [
      [active.accounts, ids[0]],
      [active.subjects, ids[1]],
    ] as const) {
      if (link.endedAt === null && link.link.issuer === issuer) map.set(key, link);
      else if (map.get(key)?.id === link.id) map.delete(key);
    }
  };
  for (const link of byId.values()) index(link);
  return {
    forAccount: (account) => active.accounts.get(accountId(account)) ?? null,
    ofSubject: (subject) => active.subjects.get(`oidc:${subject.issuer}#${subject.subject}`) ?? null,
    outdated: (account) =>
      [...byId.values()].find(
        (link) =>
          link.endedAt === null &&
          link.link.issuer !== issuer &&
          humanIdOf(link.account, null) === humanIdOf(account, null),
      ) ?? null,
    inGroups: (names) =>
      [...active.accounts.values()]
        .filter(({ link }) => names.some((name) => link.groups.includes(name)))
        .map(({ account }) => account),
    renewing: () => [...byId.values()].filter(({ endedAt, link }) => endedAt === null && link.renewal === "on"),
    linkedIds: (account) => {
      const own = accountId(account);
      if (!joined.has(own)) return [own];

      const found = new Set([own]);
      // The loop also visits the entries that it adds.
      for (const id of found) for (const other of joined.get(id) ?? []) found.add(other);
      return [...found];
    },
    keep: (link) => {
      const existing = byId.get(link.id);
      if (existing !== undefined && existing.revision > link.revision) return;
      byId.set(link.id, link);
      index(link);
    },
  };
}

function join(joined: Map<HumanId, Set<HumanId>>, id: HumanId, other: HumanId): void {
  joined.set(id, (joined.get(id) ?? new Set()).add(other));
}
