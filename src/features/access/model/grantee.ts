// Resolves who receives a grant: a person mentioned in Slack, or the requester.

import type { ClusterNames } from "../../../core/kube/access.ts";
import type { Person } from "../../../core/person.ts";
import type { People } from "../../../core/ports/people.ts";
import type { Credential } from "../../../core/records/access.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { Grants } from "./port.ts";

/** Returns a user id, or "me". */
export function readPerson(text: string): string | Refusal {
  if (/^(me|myself)$/i.test(text)) return "me";
  const id = /^@?([UW][A-Z0-9]{2,})$/.exec(text)?.[1];
  if (id !== undefined) return id;
  return refuse(
    "bad-argument",
    `“${text}” is not a Slack mention.`,
    "Type @ and pick the person from Slack's list, or write me for yourself.",
  );
}

/** Looks the person up on every call, so that a departure or a recent sign-in is seen. */
export function lookUpGrantee(
  people: People,
  typed: string,
  commandContext: CommandContext,
): Promise<Person | Refusal> {
  return people.person(typed === "me" ? commandContext.person.account.userId : typed);
}

/** Fails closed, because a binding for a guessed name could give access to somebody else. */
export function granteeClusterNames(
  grants: Grants,
  person: Person,
  { cluster, credential }: { readonly cluster: string; readonly credential: Credential },
  commandContext: CommandContext,
): ClusterNames | Refusal {
  const names = grants.clusterNamesOf(person, cluster);
  if (names !== null && names.user !== "" && !names.user.startsWith("system:")) return names;
  const user = grants.catalogue.clusterUsers?.[person.account.userId];
  if (user !== undefined && person.link === undefined && credential === "binding") return { user, groups: [] };
  const isSelf = person.account.userId === commandContext.person.account.userId;
  if (isSelf)
    return refuse(
      "not-linked",
      `You are not signed in, so your user name on ${cluster} is unknown.`,
      "Type `/ops login`, then try again.",
    );
  const message = `${person.name} is not signed in, so their user name on ${cluster} is unknown.`;
  const hint = `Ask ${person.name} to type \`/ops login\`, then try again.`;
  return { ...refuse("not-linked", message, hint), byOthers: true };
}
