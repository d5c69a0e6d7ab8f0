// Parses the extra arguments that `can-i` takes for `grant`, `extend`, `delegate`, `promote` and the verbs that set keys.

import type { SimulatedCommand } from "../../../core/ports/requests.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { readKeyValues } from "../../../core/verbs/key-values.ts";
import { optionalWord, parsedListFlag, withKeyword } from "../../../core/verbs/params.ts";
import { readPerson } from "./grantee.ts";

export const canIExtraParams = {
  person: optionalWord({ usage: "PERSON", summary: "for grant and delegate: @somebody, or me" }),
  role: optionalWord({ usage: "ROLE", summary: "for grant: the role" }),
  for: withKeyword("for", optionalWord({ usage: "DURATION", summary: "for grant or a timed change: how long" })),
  sets: parsedListFlag(
    { usage: "KEY=VALUE", summary: "for set-env and its like: the keys as rules name them, such as limits.memory=4Gi" },
    (text) => readKeyValues(text.replace(/,(?=[\w.-]+(?:=|-(?:,|$)))/g, " ")),
  ),
};

type ExtraArgName = "person" | "role" | "for" | "as" | "to";
type ExtraArgs = Readonly<Partial<Record<ExtraArgName, string | undefined>>> & {
  readonly sets?: SimulatedCommand["sets"];
};

/** Maps each extra argument to the name of the verb's own parameter. */
const paramNamesByVerb: Readonly<Record<string, Readonly<Partial<Record<ExtraArgName, string>>>>> = Object.assign(
  Object.create(null) as Record<string, never>,
  {
    grant: { person: "person", role: "role", for: "for", as: "as" },
    extend: { for: "for" },
    delegate: { person: "to" },
    promotion: { to: "to" },
    "set env": { for: "for" },
    "set resources": { for: "for" },
    "set config": { for: "for" },
    autoscale: { for: "for" },
  },
);

const verbsWithKeys: readonly string[] = ["set env", "set resources", "set config", "autoscale", "expand", "patch"];

type Extras = Pick<SimulatedCommand, "args" | "gains" | "sets">;

export function canIExtraArgs(verb: string, given: ExtraArgs): Extras | Refusal {
  const { sets } = given;
  const command = `/ops can-i ${verb.replaceAll(" ", "-")} TARGET`;
  const hint = `Type \`${command}${verbsWithKeys.includes(verb) ? " --sets KEY=VALUE" : ""}\``;
  if (sets !== undefined && !verbsWithKeys.includes(verb))
    return refuse("too-many-words", `can-i ${verb} does not take --sets.`, hint);
  const args: Record<string, string> = {};
  for (const word of ["person", "role", "for", "as", "to"] as const) {
    const text = given[word];
    if (text === undefined) continue;
    const name = paramNamesByVerb[verb]?.[word];
    // A value may be a secret.
    if (name === undefined)
      return refuse("too-many-words", `can-i ${verb} does not take “${text.replace(/=.*/s, "=…")}”.`, hint);
    args[name] = text;
  }
  const person = given.person === undefined ? "me" : readPerson(given.person);
  return isRefusal(person) ? person : { args, gains: person === "me" ? null : person, ...(sets && { sets }) };
}

/** `grant @somebody ROLE` and `delegate @somebody` name no place, so their first word is not a target. */
export function isPersonFirst(verb: string | undefined, first: string | undefined): boolean {
  const name = verb?.toLowerCase() ?? "";
  return paramNamesByVerb[name]?.person !== undefined && first !== undefined && !isRefusal(readPerson(first));
}
