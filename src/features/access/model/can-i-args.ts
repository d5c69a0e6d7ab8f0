// Parses the extra arguments that `can-i` takes for `grant`, `extend`, `delegate` and `promote`.

import type { SimulatedCommand } from "../../../core/ports/requests.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { optionalWord, withKeyword } from "../../../core/verbs/params.ts";
import { readPerson } from "./grantee.ts";

export const canIExtraParams = {
  person: optionalWord({ usage: "PERSON", summary: "for grant and delegate: @somebody, or me" }),
  role: optionalWord({ usage: "ROLE", summary: "for grant: the role" }),
  for: withKeyword("for", optionalWord({ usage: "DURATION", summary: "for grant: how long" })),
};

type ExtraArgName = "person" | "role" | "for" | "as" | "to";
type ExtraArgs = Readonly<Partial<Record<ExtraArgName, string | undefined>>>;

/** Maps each extra argument to the name of the verb's own parameter. */
const paramNamesByVerb: Readonly<Record<string, Readonly<Partial<Record<ExtraArgName, string>>>>> = Object.assign(
  Object.create(null) as Record<string, never>,
  {
    grant: { person: "person", role: "role", for: "for", as: "as" },
    extend: { for: "for" },
    delegate: { person: "to" },
    promotion: { to: "to" },
  },
);

export function canIExtraArgs(verb: string, given: ExtraArgs): Pick<SimulatedCommand, "args" | "gains"> | Refusal {
  const args: Record<string, string> = {};
  for (const word of ["person", "role", "for", "as", "to"] as const) {
    const text = given[word];
    if (text === undefined) continue;
    const name = paramNamesByVerb[verb]?.[word];
    if (name === undefined)
      return refuse(
        "too-many-words",
        `can-i ${verb} does not take “${text}”.`,
        `Type \`/ops can-i ${verb.replaceAll(" ", "-")} TARGET\``,
      );
    args[name] = text;
  }
  const person = given.person === undefined ? "me" : readPerson(given.person);
  return isRefusal(person) ? person : { args, gains: person === "me" ? null : person };
}

/** `grant @somebody ROLE` and `delegate @somebody` name no place, so their first word is not a target. */
export function isPersonFirst(verb: string | undefined, first: string | undefined): boolean {
  const name = verb?.toLowerCase() ?? "";
  return paramNamesByVerb[name]?.person !== undefined && first !== undefined && !isRefusal(readPerson(first));
}
