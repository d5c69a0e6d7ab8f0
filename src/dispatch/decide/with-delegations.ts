// Wraps `People` to add the groups that others have delegated to a person, computed on every lookup.

import type { GroupName } from "../../core/ids.ts";
import { type DelegatedRights, isHuman, type Person, toPersonRef } from "../../core/person.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { People } from "../../core/ports/people.ts";
import type { Store } from "../../core/ports/store.ts";
import { type Delegation, isInForce } from "../../core/records/delegation.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";

export interface DelegationDeps {
  readonly store: Pick<Store, "delegations">;
  readonly clock: Clock;
}

/**
 * `people` must give only a person's own groups, from the directory and the sign-in, so that nothing is delegated
 * twice. A lookup is refused while the delegator can't be looked up, because the delegate's rights are then unknown.
 */
export function withDelegations(people: People, { store, clock }: DelegationDeps): People {
  const listActive = async (): Promise<readonly Delegation[]> => {
    const now = clock.now();
    return (await store.delegations.inForce(now)).filter((item) => isInForce(item, now));
  };
  const withRights = async (person: Person, delegations: readonly Delegation[]): Promise<Person | Refusal> => {
    const lent: DelegatedRights[] = [];
    for (const delegation of delegations.filter((item) => item.to.userId === person.account.userId)) {
      const delegated = await delegatedRights(people, delegation, person);
      if (isRefusal(delegated)) return delegated;
      if (delegated !== null) lent.push(delegated);
    }
    return lent.length === 0 ? person : { ...person, lent };
  };
  return {
    ...people,
    async person(userId) {
      const person = await people.person(userId);
      return isRefusal(person) ? person : withRights(person, await listActive());
    },
    async findDelegates(groups) {
      const delegations = (await listActive()).filter((item) => item.groups.some((group) => groups.includes(group)));
      const delegates = await Promise.all(
        [...new Set(delegations.map((delegation) => delegation.to.userId))].map(async (userId) => {
          const person = await people.person(userId);
          return isRefusal(person) ? person : withRights(person, delegations);
        }),
      );
      return delegates.flatMap((item) => (isRefusal(item) || item.lent === undefined ? [] : [item]));
    },
  };
}

/** null when it gives nothing now: the delegator has left, is in none of the groups any more, or is the same human. */
async function delegatedRights(
  people: People,
  delegation: Delegation,
  to: Person,
): Promise<DelegatedRights | Refusal | null> {
  const from = await people.person(delegation.from.userId);
  if (isRefusal(from)) return from.code === "identity-unknown" ? from : null;
  if (isHuman(to, from.human)) return null;
  const held = (groups: readonly GroupName[]) => delegation.groups.filter((group) => groups.includes(group));
  const groups = held(from.groups);
  const lapsed = held(from.lapsedGroups ?? []);
  if (groups.length + lapsed.length === 0) return null;
  return {
    delegation: delegation.id,
    by: toPersonRef(from),
    ...(from.alsoKnownAs === undefined ? {} : { alsoKnownAs: from.alsoKnownAs }),
    assurance: from.assurance,
    groups,
    weakGroups: held(from.weakGroups ?? []),
    ...(lapsed.length === 0 ? {} : { lapsedGroups: lapsed }),
    until: delegation.until,
  };
}
