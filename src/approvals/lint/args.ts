// Checks that the arguments in a policy rule exist for its verbs, and that their values can be typed.
import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import type { Match } from "../../core/policy/match.ts";
import { matchesAnyWildcard, matchesWildcard } from "../../core/text/glob.ts";
import { durationPattern } from "../../core/time/duration.ts";
import { argumentDomains } from "../cel/types.ts";
import { normalizeArgument } from "../policy/normalize-argument.ts";
import { domainNames, knownValues } from "./known-values.ts";

type Path = readonly (string | number)[];

/** A rule about an argument that none of its verbs has would silently match nothing. */
export function argNameProblems(
  { args, verbs }: Pick<Match, "args" | "verbs">,
  path: Path,
  { params }: PolicyFacts,
): readonly PolicyProblem[] {
  if (params === undefined) return [];
  const matchingVerbs = Object.entries(params).filter(
    ([verb]) => verbs.length === 0 || matchesAnyWildcard(verbs, verb),
  );
  const known = [...new Set(matchingVerbs.flatMap(([, names]) => names))].sort();
  return Object.keys(args).flatMap((name) =>
    known.includes(name)
      ? []
      : [{ path: [...path, name], message: `There is no argument “${name}”`, actual: name, known }],
  );
}

/** A value that nobody can type matches nothing. */
export function argValueProblems(args: Match["args"], path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  return Object.entries(args).flatMap(([name, values]) =>
    values.flatMap((value, index) => {
      const problem = valueProblem(name, value, facts);
      return problem === null
        ? []
        : [{ path: [...path, name, index], actual: value, isWarning: true as const, ...problem }];
    }),
  );
}

/** Returns null if the value is valid or cannot be checked. */
export function valueProblem(
  name: string,
  value: string,
  facts: PolicyFacts,
): Pick<PolicyProblem, "message" | "known"> | null {
  const domain = argumentDomains[name];
  const known = domain === undefined ? null : knownValues(domain, facts);
  if (domain !== undefined && known !== null)
    return known.some((valid) => matchesWildcard(normalizeArgument(name, value), valid))
      ? null
      : { message: `There is no ${domainNames[domain]} “${value}”`, known };
  const form = valueFormats[name];
  if (form === undefined || value.includes("*") || form.is.test(value)) return null;
  return { message: `“${value}” is no ${form.what}; write it like ${form.example}` };
}

const person = { what: "member id of Slack", is: /^(me|@?[UW][A-Z0-9]{2,})$/, example: "@U024BE7LH, or me" };
const replicas = { what: "number", is: /^\d+$/, example: "5" };
const valueFormats: Readonly<Record<string, { readonly what: string; readonly is: RegExp; readonly example: string }>> =
  Object.assign(Object.create(null) as Record<string, never>, {
    person,
    replicas,
    for: { what: "duration", is: new RegExp(`(?=.)${durationPattern}`), example: "30m or 2h" },
  });
