// Evaluates a rule's conditions on the keys and values that a command sets, and on how long they last.
// `args` and `if` can't do this: a pattern over `A=1 B=2` fits further keys, and as text `4096Mi` is not `4Gi`.

import { parseQuantity } from "../../core/kube/parse-quantity.ts";
import type { Assignment, Bounds, ValueCondition } from "../../core/policy/edited.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Question } from "../../core/policy/policy.ts";
import { matchesAnyWildcard, matchesWildcard } from "../../core/text/glob.ts";
import { parseDuration } from "../../core/time/duration.ts";
import { type Condition, type ConditionResult, makeCondition, yesOrNo } from "./condition.ts";

/** If only some keys fit, the result is undecided: the rule then restricts, and neither permits nor replaces. */
export function setsConditions({ sets: wanted }: Match, { sets }: Question): readonly Condition[] {
  if (wanted === undefined) return [];
  const entries = Object.entries(wanted);
  const results = (sets ?? []).map((assignment) => {
    const conditions = entries.filter(([pattern]) => matchesWildcard(pattern, assignment.key));
    const holds = conditions.length === 0 ? "no" : agree(conditions.map(([, value]) => fits(assignment, value)));
    return { holds, text: `${assignment.key} ${{ yes: "fits", no: "does not fit" }[holds as string] ?? "may fit"}` };
  });
  const actual = results.map(({ text }) => text).join(", ") || "keys that are not known";
  const expected = entries.map(([key, value]) => `${key} (${isList(value) ? value.join(", ") : formatBounds(value)})`);
  const condition = makeCondition("sets", actual, expected, agree(results.map(({ holds }) => holds)));
  return [results.length === 0 ? { ...condition, lacks: "keys" } : condition];
}

/** A change without `for` lasts longer than any time. */
export function lengthConditions({ for: bounds }: Match, { args }: Question): readonly Condition[] {
  if (bounds === undefined) return [];
  const holds = isWithin(
    args.for === undefined ? Infinity : parseDuration(args.for.toLowerCase()),
    bounds,
    parseDuration,
  );
  return [makeCondition("for", args.for ?? "no end", [formatBounds(bounds)], holds)];
}

const agree = ([first = "open", ...others]: readonly ConditionResult[]): ConditionResult =>
  others.every((result) => result === first) ? first : "open";

export const isList = (condition: ValueCondition): condition is readonly string[] => Array.isArray(condition);

function fits(assignment: Assignment, condition: ValueCondition): ConditionResult {
  const { value, isQuantity } = assignment;
  if (!isList(condition)) return isWithin(readAmount(assignment), condition, parseQuantity);
  if (condition.includes("*")) return "yes";
  if (value === undefined) return "open";
  if (value === null || !isQuantity) return yesOrNo(value !== null && matchesAnyWildcard(condition, value));
  return parseQuantity(value) === null ? "open" : yesOrNo(condition.map(parseQuantity).includes(parseQuantity(value)));
}

/** No limit is above every bound. A program may read `1m` or `010` in its own way, so only plain numbers count there. */
function readAmount({ key, value, isQuantity }: Assignment): number | null {
  if (!isQuantity) return /^-?(0|[1-9]\d{0,14})(\.\d+)?$/.test(value ?? "") ? Number(value) : null;
  const amount = parseQuantity(value ?? "");
  return key.startsWith("limits.") && (value === null || amount === 0) ? Infinity : amount;
}

function isWithin(amount: number | null, bounds: Bounds, parse: (text: string) => number | null): ConditionResult {
  if (amount === null) return "open";
  const passes = (text: string | undefined, test: (bound: number) => boolean) => !text || test(parse(text) ?? NaN);
  const isHighEnough = passes(bounds.min, (min) => amount >= min) && passes(bounds.above, (low) => amount > low);
  const isLowEnough = passes(bounds.max, (max) => amount <= max) && passes(bounds.below, (high) => amount < high);
  return yesOrNo(isHighEnough && isLowEnough);
}

const formatBounds = (bounds: Bounds): string => Object.entries(bounds).flat().join(" ");
