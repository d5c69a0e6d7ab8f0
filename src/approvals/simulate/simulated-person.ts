// Builds the person for a simulation, from a policy test case or a command-line flag.

import { asGroupName } from "../../core/ids.ts";
import { assurances } from "../../core/person.ts";
import { withParentGroups } from "../../core/policy/groups.ts";
import type { GroupConfig, PolicyRequester } from "../../core/policy/policy.ts";
import type { SimulatedPerson } from "../../core/policy/policy-case.ts";

export interface KnownPeople {
  readonly groups: readonly GroupConfig[];
  /** The identity provider's issuer; null if no sign-in is configured. */
  readonly issuer: string | null;
}

/** For a person who has not signed in, every IdP group that is not given counts as unknown. */
export function simulatedRequester({ groups, issuer }: KnownPeople, person: SimulatedPerson): PolicyRequester {
  const { userId = "", onCall = [], assurance = issuer === null ? "directory" : "linked" } = person;
  const isSignedIn = assurances.indexOf(assurance) >= assurances.indexOf("linked");
  const listed = groups.filter(({ members }) => userId !== "" && members.includes(userId)).map(({ name }) => name);
  const memberships = withParentGroups(groups, person.groups?.map(asGroupName) ?? listed);
  const fromIdp = groups.filter(({ idpGroups = [] }) => idpGroups.length > 0).map(({ name }) => name);
  const unknown = isSignedIn ? [] : withParentGroups(groups, fromIdp).filter((name) => !memberships.includes(name));
  return {
    userId,
    groups: memberships,
    assurance,
    onCall,
    subject: isSignedIn ? (person.subject ?? (issuer === null ? null : `${issuer}#${userId || "somebody"}`)) : null,
    ...(unknown.length === 0 ? {} : { unknownGroups: unknown }),
  };
}
