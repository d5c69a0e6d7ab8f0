// Checks that a policy rule's `when` names only verbs, groups, clusters and other things that exist.

import { accountPrefix } from "../../core/account.ts";
import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import { parseSubject } from "../../core/person.ts";
import type { Match, PersonMatch } from "../../core/policy/match.ts";
import { matchesWildcard } from "../../core/text/glob.ts";
import type { Domain } from "../cel/types.ts";
import { argNameProblems, argValueProblems } from "./args.ts";
import { ifProblems } from "./if.ts";
import { kindProblems } from "./kinds.ts";
import { domainNames, knownValues } from "./known-values.ts";
import { commandNameProblems, hiddenTextProblems } from "./runs-text.ts";
import { sqlMatchProblems } from "./sql.ts";
import { timeProblems } from "./time.ts";

type Path = readonly (string | number)[];

export function matchProblems(match: Match, path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  const checkNames = (domain: Domain, names: readonly string[], key: string, stars: "stars" | "exact" = "stars") =>
    unknownNameProblems(domain, names, { path: [...path, key], stars, facts });
  const hidden = hiddenTextProblems(match, path, facts);
  if (hidden.length > 0) return hidden;
  return [
    ...checkNames("verb", match.verbs, "verbs"),
    ...commandNameProblems(match, path, facts),
    ...checkNames("action", match.verbKinds, "actions"),
    ...personProblems(match, path, facts),
    ...checkNames("cluster", match.clusters, "clusters"),
    ...checkNames("environment", match.environments, "environments"),
    ...checkNames("system", match.system ?? [], "system"),
    ...checkNames("database", match.databases ?? [], "databases"),
    ...sqlMatchProblems(match, path),
    ...checkNames("risk", match.risks, "risks", "exact"),
    ...checkNames("risk", match.newRisks ?? [], "newRisks", "exact"),
    ...checkNames("risk", match.newRisksExcept ?? [], "newRisksExcept", "exact"),
    ...match.kinds.flatMap((kind, index) => kindProblems(kind, [...path, "kinds", index])),
    ...(match.beneficiary === undefined ? [] : personProblems(match.beneficiary, [...path, "beneficiary"], facts)),
    ...argNameProblems(match, [...path, "args"], facts),
    ...argValueProblems(match.args, [...path, "args"], facts),
    ...match.namespaces.flatMap((name, index) => namespaceProblems(name, [...path, "namespaces", index])),
    ...labelProblems(match, path),
    ...timeProblems(match, path, facts),
    ...ifProblems(match, [...path, "if"], facts),
  ];
}

function personProblems(match: PersonMatch, path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  const { groups, subjects = [], onCall = [] } = match;
  return [
    ...unknownNameProblems("group", groups, { path: [...path, "groups"], stars: "exact", facts }),
    ...unknownNameProblems("schedule", onCall, { path: [...path, "onCall"], stars: "exact", facts }),
    ...subjects.flatMap((subject, index) => subjectProblems(subject, [...path, "subjects", index], facts)),
  ];
}

interface Lookup {
  readonly path: Path;
  readonly stars: "stars" | "exact";
  readonly facts: PolicyFacts;
}

function unknownNameProblems(
  domain: Domain,
  names: readonly string[],
  { path, stars, facts }: Lookup,
): readonly PolicyProblem[] {
  const known = knownValues(domain, facts);
  if (known === null) return [];
  return names.flatMap((name, index) => {
    const exists =
      stars === "stars" ? known.some((candidate) => matchesWildcard(name, candidate)) : known.includes(name);
    if (exists) return [];
    return [{ path: [...path, index], message: `There is no ${domainNames[domain]} “${name}”`, actual: name, known }];
  });
}

/** People can change their names and e-mail addresses, so neither identifies a person. */
function subjectProblems(subject: string, path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  const { issuer, accounts = [] } = facts;
  if (/^[UW][A-Z0-9]{2,}$/.test(subject)) return [];
  if (subject.startsWith(accountPrefix)) {
    const known = accounts.map((name) => `${accountPrefix}${name}`);
    return known.includes(subject) ? [] : [{ path, message: `There is no “${subject}”`, actual: subject, known }];
  }
  const parsed = /^https:\/\/[^#\s]+#.+$/.test(subject) ? parseSubject(subject) : null;
  if (parsed === null) {
    const message = `“${subject}” is nobody: write the member id of Slack, such as U024BE7LH, or issuer#sub, such as https://login.example.com#1a2b`;
    return [{ path, message, actual: subject }];
  }
  if (issuer === undefined || parsed.issuer === issuer) return [];
  return [
    { path, message: `“${subject}” is nobody's sign-in here, since people sign in at ${issuer}`, actual: subject },
  ];
}

function labelProblems({ labels, withoutLabels = [] }: Match, path: Path): readonly PolicyProblem[] {
  return withoutLabels.flatMap((label, index) =>
    Object.hasOwn(labels, label)
      ? [
          {
            path: [...path, "withoutLabels", index],
            message: `Label “${label}” is asked for and forbidden: it never matches`,
          },
        ]
      : [],
  );
}

/** A namespace must be an RFC 1123 label, and may contain wildcards. */
function namespaceProblems(name: string, path: Path): readonly PolicyProblem[] {
  if (/^[a-z0-9*]([a-z0-9*-]{0,61}[a-z0-9*])?$/.test(name)) return [];
  return [
    { path, message: `“${name}” is no namespace's name: small letters, digits and hyphens make one`, actual: name },
  ];
}
