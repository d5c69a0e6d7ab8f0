// Checks a rule's `sets` and `for`: that its verbs have them, that the keys exist, and that the bounds let something fit.

import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import { parseQuantity } from "../../core/kube/parse-quantity.ts";
import { isOtherResourceKey, quantityKeys } from "../../core/policy/edit-keys.ts";
import type { Bounds, ValueCondition } from "../../core/policy/edited.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { matchesAnyWildcard, matchesWildcard } from "../../core/text/glob.ts";
import { parseDuration } from "../../core/time/duration.ts";
import { isList } from "../policy/match-sets.ts";

type Path = readonly (string | number)[];

export function setsProblems({ match }: Rule, path: Path, facts: PolicyFacts): readonly PolicyProblem[] {
  const editing = Object.keys(facts.policy.verbs).filter((verb) => facts.policy.verbs[verb]?.isLikeApply);
  const timed = [...editing, "scale"].filter((verb) => facts.params?.[verb]?.includes("for") !== false);
  return [
    ...(match.sets === undefined ? [] : verbProblems(match, editing, [...path, "sets"])),
    ...(match.for === undefined ? [] : verbProblems(match, timed, [...path, "for"])),
    ...(match.for === undefined ? [] : boundsProblems(match.for, parseDuration, [...path, "for"])),
    ...Object.entries(match.sets ?? {}).flatMap(([key, values]) => [
      ...keyProblems(key, match.verbs, [...path, "sets", key]),
      ...valueProblems(key, values, match.verbs).map((problem) => ({
        ...problem,
        path: [...path, "sets", key, ...problem.path],
      })),
    ]),
    ...(editing.some((verb) => matchesAnyWildcard(match.verbs, verb)) ? pairArgProblems(match, path) : []),
  ];
}

/** With another verb the condition would be unknown, and with a wildcard the rule could not relax anything. */
function verbProblems({ verbs }: Match, possible: readonly string[], path: Path): readonly PolicyProblem[] {
  if (verbs.length > 0 && verbs.every((verb) => possible.includes(verb))) return [];
  const message = `“${path.at(-1)}” needs “verbs” with only these, spelled out: ${possible.join(", ")}`;
  return [{ path, message }];
}

function keyProblems(key: string, verbs: readonly string[], path: Path): readonly PolicyProblem[] {
  if (/[\s=]/.test(key))
    return [{ path, message: `“${key}” is no key. Write its values after a colon, as in LOG_LEVEL: debug` }];
  if (!hasOnlyQuantities(verbs) || (verbs.includes("set resources") && isOtherResourceKey(key))) return [];
  const known = verbs.flatMap((verb) => quantityKeys.get(verb) ?? []);
  if (known.some((candidate) => matchesWildcard(key, candidate))) return [];
  const message = `${verbs.join(" or ")} sets no key “${key}”`;
  const sides = known.filter((candidate) => candidate.endsWith(`.${key}`));
  if (sides.length > 0) return [{ path, message: `${message}. Write ${sides.join(", ")}, or "*.${key}" for both` }];
  return [{ path, message, actual: key, known }];
}

const hasOnlyQuantities = (verbs: readonly string[]): boolean =>
  verbs.length > 0 && verbs.every((verb) => quantityKeys.has(verb));

function valueProblems(key: string, values: ValueCondition, verbs: readonly string[]): readonly PolicyProblem[] {
  if (isList(values) && !hasOnlyQuantities(verbs)) return [];
  const texts = isList(values) ? [...values.entries()].filter(([, text]) => text !== "*") : Object.entries(values);
  const problems = texts.flatMap(([step, text]): readonly PolicyProblem[] => {
    const amount = parseQuantity(text);
    if (amount === null)
      return [{ path: [step], message: `“${text}” is no number or quantity; write it like 20, 500m or 4Gi` }];
    const isBytes = hasOnlyQuantities(verbs) && /memory|storage|size/.test(key);
    if (!isBytes || amount === 0 || amount >= 2 ** 16) return [];
    return [{ path: [step], message: `“${text}” is ${amount} bytes; write it like 512Mi or 4Gi` }];
  });
  return isList(values) || problems.length > 0 ? problems : boundsProblems(values, parseQuantity, []);
}

function boundsProblems(bounds: Bounds, parse: (text: string) => number | null, path: Path): readonly PolicyProblem[] {
  const read = (text: string | undefined, otherwise: number) => parse(text ?? "") ?? otherwise;
  const [min, above] = [read(bounds.min, -Infinity), read(bounds.above, -Infinity)];
  const [max, below] = [read(bounds.max, Infinity), read(bounds.below, Infinity)];
  return min <= max && min < below && above < max && above < below
    ? []
    : [{ path, message: "Nothing is within these bounds, so the rule never matches" }];
}

/** `args` sees all pairs as one text, so `LOG_LEVEL=*` also matches every further key, and misses another order. */
function pairArgProblems({ args }: Match, path: Path): readonly PolicyProblem[] {
  return ["variables", "data", "requests", "limits", "size"]
    .filter((name) => Object.hasOwn(args, name))
    .map((name) => ({
      path: [...path, "args", name],
      message: `“args” compares “${name}” as one text, which people can spell in many ways. Use “sets”: docs/policy/edits.md`,
      isWarning: true,
    }));
}
