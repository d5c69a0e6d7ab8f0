// Somebody as a case or a flag describes them, as the bot would know them.

import { asGroupName } from "../../core/ids.ts";
import { assurances } from "../../core/person.ts";
import { groupsAbove } from "../../core/policy/groups.ts";
import type { Asker, GroupConfig } from "../../core/policy/policy.ts";
import type { SupposedPerson } from "../../core/policy/policy-case.ts";

export interface KnownPeople {
  readonly groups: readonly GroupConfig[];
  /** Where people sign in; null where nobody does. */
  readonly issuer: string | null;
}

/** Who has not signed in may be in any group of the provider that is not given: nobody is taken for no member of it. */
export function supposedAsker({ groups, issuer }: KnownPeople, person: SupposedPerson): Asker {
  const { userId = "", onCall = [], assurance = issuer === null ? "directory" : "linked" } = person;
  const isSignedIn = assurances.indexOf(assurance) >= assurances.indexOf("linked");
  const listed = groups.filter(({ members }) => userId !== "" && members.includes(userId)).map(({ name }) => name);
  const mine = groupsAbove(groups, person.groups?.map(asGroupName) ?? listed);
  const ofProvider = groups.filter(({ idpGroups = [] }) => idpGroups.length > 0).map(({ name }) => name);
  const unknown = isSignedIn ? [] : groupsAbove(groups, ofProvider).filter((name) => !mine.includes(name));
  return {
    ...{ userId, groups: mine, assurance, onCall },
    subject: isSignedIn ? (person.subject ?? (issuer === null ? null : `${issuer}#${userId || "somebody"}`)) : null,
    ...(unknown.length === 0 ? {} : { unknownGroups: unknown }),
  };
}
