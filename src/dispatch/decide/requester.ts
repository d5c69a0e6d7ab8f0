// Looks up the current identity of a requester, for policy decisions and for calls to clusters.

import { agentField, type Person, type PersonRef } from "../../core/person.ts";
import type { Plan } from "../../core/records/plan.ts";
import type { ParentRun } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";

type RequesterDeps = Pick<Deps, "people" | "inForce">;

interface Requested {
  readonly requester: PersonRef;
  readonly under?: Pick<ParentRun, "account"> & { readonly run?: string | undefined };
  readonly plan?: Pick<Plan, "returns">;
}

/**
 * For a step, the policy sees the requester and clusters see the account. A sign-in expires overnight, so the groups of
 * the last one count. A person who has left or signed out is still refused. An agent's proposal stays the agent's.
 */
export async function lookUpRequester(
  deps: RequesterDeps,
  { requester, under, plan }: Requested,
): Promise<Person | Refusal> {
  const self = await deps.people.person(requester.userId);
  const found = isRefusal(self) ? self : { ...self, ...agentField(requester) };
  if (isRefusal(found)) return found;
  // A return may be due overnight too.
  if (under === undefined) return plan?.returns === undefined ? found : withLastGroups(found);
  return checkSamePerson(requester, found) ?? asAccount(deps, withLastGroups(found), under.account, under.run);
}

/** The person with the groups of their last sign-in, if that has expired. */
export function withLastGroups(person: Person): Person {
  const { isLapsed, lapsedGroups = [], unknownGroups: _, ...rest } = person;
  return isLapsed === true ? { ...rest, groups: [...rest.groups, ...lapsedGroups] } : person;
}

export function checkSamePerson(requester: PersonRef, now: Person): Refusal | null {
  if (!requester.human.startsWith("oidc:") || now.subject === null || now.human === requester.human) return null;
  return refuse(
    "not-linked",
    `The Slack account of ${requester.name} now belongs to somebody else than at the time of the request.`,
    "Request it again.",
  );
}

export function asAccount(deps: Pick<Deps, "inForce">, person: Person, name: string, run?: string): Person | Refusal {
  const account = deps.inForce().accounts.find((item) => item.name === name);
  const hint = "The bot's admin must add it under accounts.";
  if (account === undefined) return refuse("not-a-member", `The account “${name}” is no longer configured.`, hint);
  return { ...person, runsAs: { user: account.user, groups: account.groups, isStep: true, run } };
}
