// Returns the identity for work that an approved request leaves for later, when nobody types a command.

import type { Person, PersonRef } from "../../core/person.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { lookUpRequester } from "./requester.ts";

/** The policy sees the requester. Clusters see the account of schedules. */
export async function unattendedIdentity(deps: Deps, requester: PersonRef): Promise<Person | Refusal> {
  const account = deps.inForce().schedules?.account;
  if (account === undefined)
    return refuse(
      "not-a-member",
      "The bot has no account for work that nobody types.",
      "The bot's admin must name one under schedules.account.",
    );
  return lookUpRequester(deps, { requester, under: { account } });
}
