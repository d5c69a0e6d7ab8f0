// Finds rules about a verb that runs text, such as `exec`, which don't do what they seem to.

import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import type { Match } from "../../core/policy/match.ts";
import { execVerb } from "../../core/policy/pod-commands.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { sqlVerb } from "../../core/records/sql.ts";
import { matchesWildcard } from "../../core/text/glob.ts";
import type { RunsText } from "../../core/verbs/verb-traits.ts";

type Path = readonly (string | number)[];

function listTextVerbs({ policy }: PolicyFacts): readonly (RunsText & { readonly verb: string })[] {
  return Object.entries(policy.verbs).flatMap(([verb, { runsText }]) => (runsText ? [{ ...runsText, verb }] : []));
}

/** `ls*` would also match `ls; reboot`, and a denial of `rm *` would miss `/bin/rm`. */
export function hiddenTextProblems(match: Match, path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  return listTextVerbs(facts)
    .filter(({ verb }) => match.verbs.includes(verb))
    .flatMap(({ verb, freeIn, valuesIn, namedBy }) =>
      [...freeIn, ...valuesIn].flatMap((param) => {
        const isInIf = new RegExp(`\\bargs\\s*(\\.\\s*|\\[\\s*["'])${param}\\b|["']${param}["']\\s+in\\s+args\\b`).test(
          match.if?.expression ?? "",
        );
        if (!isInIf && !Object.hasOwn(match.args, param)) return [];
        const message =
          param === "maxRows"
            ? "Rules can't see “maxRows”, which says nothing of what can't be counted. Use “limits: { rows: N }” or “plan.rows”"
            : `Rules can't see “${param}” of ${verb}, since no pattern can tell what a text does. Name it in the configuration, and match “args: { ${namedBy}: NAME }”`;
        return [{ path: [...path, ...(isInIf ? ["if"] : ["args", param])], message }];
      }),
    );
}

/** A denial or a freeze with a misspelt name would stop nothing. Other verbs have an argument `name` too. */
export function commandNameProblems({ verbs, args }: Match, path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  const isSql = verbs[0] === sqlVerb;
  const known = (isSql ? facts.namedQueries : facts.namedCommands) ?? [];
  if (known.length === 0 || verbs.length !== 1 || !(isSql || verbs[0] === execVerb)) return [];
  const key = isSql ? "query" : "name";
  return (args[key] ?? []).flatMap((actual, index): readonly PolicyProblem[] => {
    if (known.some((name) => matchesWildcard(actual, name))) return [];
    const message = `There is no named ${isSql ? "query" : "command"} “${actual}”`;
    return [{ path: [...path, "args", key, index], message, actual, known, isWarning: true }];
  });
}

export function runsTextProblems(rule: Rule, path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  if (rule.effect.kind === "deny") return [];
  const { verbs, args, risks, newRisks = [], incident } = rule.match;
  return listTextVerbs(facts).flatMap(({ verb, namedBy, risk }): readonly PolicyProblem[] => {
    if (!verbs.includes(verb)) return [];
    const matchedRisks = [...risks, ...newRisks];
    if (matchedRisks.length > 0 && matchedRisks.every((one) => one === risk) && Object.hasOwn(args, namedBy)) {
      const message = `What has the risk ${risk} has no “${namedBy}”, so this never matches. Write a rule for each`;
      return [{ path: [...path, "when", "args", namedBy], message }];
    }
    // An incident's rule is there to replace others for all its verbs.
    if (rule.replaces === null || verbs.length === 1 || incident !== undefined) return [];
    const message = `Rule “${rule.name}” also lifts “${[rule.replaces].flat().join("” and “")}” for ${verb}. Give ${verb} a rule of its own, with or without “replaces”`;
    return [{ path: [...path, "replaces"], message, isWarning: true }];
  });
}

export function freeCommandsProblems({ policy: { breakGlass } }: PolicyFacts): readonly PolicyProblem[] {
  if (breakGlass?.freeCommands !== true || breakGlass.match.verbs.includes(execVerb)) return [];
  const message = `This has no effect until “when.verbs” lists ${execVerb}, as in ["*", ${execVerb}]`;
  return [{ path: ["breakglass", "freeCommands"], message }];
}
