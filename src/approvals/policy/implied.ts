// Derives the policy questions that a question implies. They can only restrict.
// They cover what a plan does under other verbs' names, the word that was typed, and what a read shows.

import { getOwn } from "../../core/get-own.ts";
import { singularOf } from "../../core/kube/kube.ts";
import type { Match } from "../../core/policy/match.ts";
import type { ImpliedQuestion, Place, Policy, Question } from "../../core/policy/policy.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { resolveVerbName, typedVerbWord } from "../../core/verbs/verb-aliases.ts";
import type { VerbTraits } from "../../core/verbs/verb-traits.ts";
import { readExpression } from "../cel/expression.ts";
import { affectedQuestions } from "./affected.ts";
import { restartQuestions, sameApply } from "./like-apply.ts";
import { stepQuestions } from "./steps.ts";

type Verbs = Pick<Policy, "verbs">;

/** The question, its steps, all that they imply, and each of these about the objects that it affects. */
export function expandQuestion(policy: Verbs, question: Question): readonly Question[] {
  return [question, ...stepQuestions(question)]
    .flatMap((q) => [withIntent(policy, q), ...impliedQuestions(policy, q)])
    .flatMap((q) => [q, ...affectedQuestions(policy, q)]);
}

/** Adds the verb's intent, unless the verb is also decided as that intent: then a step covers it, with the rules that relax it. */
export function withIntent({ verbs }: Verbs, question: Question): Question {
  const { intent, alsoDecidedAs = [], isLikeApply } = getOwn(verbs, question.verb) ?? {};
  if (intent === undefined || intent === "other" || intent === question.verb || isLikeApply) return question;
  return alsoDecidedAs.includes(intent) ? question : { ...question, intent };
}

export function impliedQuestions(policy: Verbs, question: Question): readonly Question[] {
  const { steps: _steps, intent: _intent, implied = [], ...shared } = question;
  const traits = getOwn(policy.verbs, question.verb);
  const shown = question.verbKind === "read" ? shownDataQuestions(traits, question) : [];
  const apply = traits?.isLikeApply ? [{ ...sameApply(question), needsRule: true as const }] : [];
  const restarts = traits?.restartsPods ? restartQuestions(question) : [];
  const typed = question.typed ?? question.verb;
  // People can't type the verbs that only runbooks have.
  const isKnown = (q: ImpliedQuestion) => !q.isTypedWord || getOwn(policy.verbs, resolveVerbName(q.verb)) !== undefined;
  const words = typedWordQuestions([typedVerbWord(question.verb)], question);
  return [...apply, ...restarts, ...implied.filter(isKnown), ...words, ...shown].map((q) => {
    // All rules see these as typed commands. A general rule may be relaxed for the verb, and not for them.
    const isAsTyped = traits?.isLikeApply || q.needsRule;
    if (isAsTyped && q.verb !== question.verb && !q.isTypedWord) return { ...shared, ...q, typed: q.verb };
    const part = { ...shared, ...q, typed: q.isTypedWord ? q.verb : typed, impliedBy: question.verb };
    return q.verb === question.verb ? withIntent(policy, part) : part;
  });
}

/** Rules that restrict a typed word also apply to the command that it is decided as. `typedArgs` are the word's own arguments. */
export function typedWordQuestions(
  words: readonly (string | undefined)[],
  { verb, args, places }: ImpliedQuestion,
  typedArgs: Question["args"] = {},
): readonly ImpliedQuestion[] {
  return words.flatMap((word) =>
    word === undefined || word === verb
      ? []
      : [{ verb: word, args: { ...args, ...typedArgs }, places, isTypedWord: true }],
  );
}

/**
 * For a question implied under another verb, only rules that distinguish verbs count. The others were applied to the
 * original.
 */
export function ruleAppliesTo(match: Match, { verb, impliedBy: origin, isTypedWord }: Question): boolean {
  if (origin === undefined || origin === verb) return true;
  if (match.verbs.length > 0) return matchesAnyWildcard(match.verbs, verb);
  // An expression applies only if it names the word. `typed != "promotion"` must not end up restricting the verb that it names.
  if (isTypedWord) return match.if?.expression.includes(verb) === true;
  if (Object.keys(match.args).length > 0) return true;
  const parsed = match.if === undefined ? null : readExpression(match.if.expression);
  return parsed !== null && parsed.kind !== "bad" && ["verb", "args"].some((name) => parsed.expression.names.has(name));
}

function shownDataQuestions(traits: VerbTraits | undefined, { args, places }: Question): readonly ImpliedQuestion[] {
  const { shows = [], showsKinds = [] } = traits ?? {};
  // An outside system needs a rule of its own.
  const inClusters = places.filter(({ system }) => system === undefined);
  if (inClusters.length === 0 && places.length > 0) return [];
  return shows.flatMap((verb) =>
    verb === "get" && inClusters.length > 0
      ? inClusters.flatMap((place) => getQuestions(place, showsKinds))
      : [{ verb, args, places: inClusters }],
  );
}

/** `get` lists a kind. One object is shown as `describe` shows it, too. */
export function getQuestions(place: Place, resources: readonly string[]): readonly ImpliedQuestion[] {
  const { cluster, namespace, kind, name } = place;
  const where = { cluster, ...(namespace === null ? {} : { namespace }) };
  if (name !== "") {
    const resource = resources.find((r) => singularOf(r) === kind) ?? kind;
    const target = `${cluster}:${namespace === null ? "" : `${namespace}/`}${resource}/${name}`;
    return [
      { verb: "get", args: { ...where, kind: withoutGroup(resource), name }, places: [place] },
      { verb: "describe", args: { target }, places: [place] },
    ];
  }
  return (resources.length === 0 ? [""] : resources).map((resource) => ({
    verb: "get",
    args: { ...where, kind: withoutGroup(resource) },
    places: [{ ...place, kind: singularOf(resource) }],
  }));
}

export const withoutGroup = (resource: string): string => resource.split(".")[0] ?? "";
