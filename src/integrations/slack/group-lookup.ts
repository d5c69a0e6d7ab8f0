// Finds the groups of an account in the cached lists of members.
// Every card lists its approvers again, so a result is kept while the account and the lists stay the same objects.

import { memoizeWeak } from "../../core/async/memoize.ts";
import type { GroupName } from "../../core/ids.ts";
import type { JsonObject } from "../../core/json/json.ts";
import type { Person } from "../../core/person.ts";
import type { GroupConfig } from "../../core/policy/policy.ts";
import type { Refusal } from "../../core/refusal.ts";

export interface GroupList {
  readonly group: GroupConfig;
  /** The user ids in its Slack user group. */
  readonly listed: readonly string[];
}

export type PersonOf = (userId: string, user: JsonObject) => Person | Refusal;

type ToPerson = (user: JsonObject, memberOf: readonly GroupName[]) => Person | Refusal;

export function makeGroupLookup(toPerson: ToPerson): (lists: readonly GroupList[]) => PersonOf {
  let last: { readonly lists: readonly GroupList[]; readonly personOf: PersonOf } | undefined;

  return (lists) => {
    if (last !== undefined && areSameLists(last.lists, lists)) return last.personOf;

    const known = new WeakMap<JsonObject, Person | Refusal>();
    const personOf: PersonOf = (userId, user) =>
      known.getOrInsertComputed(user, () => toPerson(user, groupsOf(userId, lists)));
    last = { lists, personOf };
    return personOf;
  };
}

const areSameLists = (a: readonly GroupList[], b: readonly GroupList[]): boolean =>
  a.length === b.length &&
  a.every(({ group, listed }, index) => group === b[index]?.group && listed === b[index].listed);

function groupsOf(userId: string, lists: readonly GroupList[]): readonly GroupName[] {
  return lists
    .filter(({ group, listed }) => toSet(listed).has(userId) || toSet(group.members).has(userId))
    .map(({ group }) => group.name);
}

const toSet = memoizeWeak((userIds: readonly string[]) => new Set(userIds));
