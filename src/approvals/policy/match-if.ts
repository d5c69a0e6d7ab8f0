// Evaluates a rule's CEL `if` for each place, within a work budget. A failed evaluation is undecided.

import type { Match } from "../../core/policy/match.ts";
import type { PolicyRequester, Question } from "../../core/policy/policy.ts";
import { nowValue, placeValue, toCelValues, whoValue } from "../cel/environment.ts";
import { type Expression, type Outcome, readExpression, type Values } from "../cel/expression.ts";
import { type PersonName, readsSubject, testedGroups, testedSchedules } from "../cel/groups.ts";
import { type Condition, yesOrNo } from "./condition.ts";
import { isSubjectUnknown } from "./match-who.ts";
import { respellQuestion } from "./respell.ts";

/** Maximum estimated steps for one rule on one question. A step takes about a microsecond. */
const maxSteps = 200_000;
/** A pattern over the longest reason takes ten milliseconds at the worst. */
const searchSteps = 2_000;

type PerPlace = (index: number) => readonly Condition[];

/** An expression is undecided where its result depends on the letter case or the punctuation of a name. */
export function ifConditions(match: Match, question: Question): PerPlace {
  const asWritten = evaluateIf(match, question);
  const respelled = match.if === undefined ? null : respellQuestion(question, match.if.expression);
  if (respelled === null) return asWritten;

  const otherwise = evaluateIf(match, respelled);
  return (index) =>
    asWritten(index).map((condition) =>
      otherwise(index).every(({ holds }) => holds === condition.holds) ? condition : { ...condition, holds: "open" },
    );
}

/** An expression that does not read `place` is evaluated only once. */
function evaluateIf(match: Match, question: Question): PerPlace {
  const cel = match.if;
  if (cel === undefined) return () => [];
  const parsed = readExpression(cel.expression);
  if (parsed.kind === "bad") return forEveryPlace({ failed: parsed.message }, cel.expression);
  const { expression } = parsed;
  const isPerPlace = expression.names.has("place");
  const steps = evaluationSteps(expression, question) * (isPerPlace ? Math.max(question.places.length, 1) : 1);
  if (steps > maxSteps)
    return forEveryPlace(
      { failed: `it would look at too much, with ${question.places.length} objects` },
      cel.expression,
    );
  const buildValues = (): Values => ({
    ...withoutUnknownArgs(question, cel.expression),
    ...withoutUnknownFields("who", question.who, cel.expression),
    ...withoutUnknownFields("beneficiary", question.beneficiary ?? question.who, cel.expression),
    now: nowValue(question.now, cel.zone),
  });
  const values = tryValues(buildValues);
  if ("failed" in values) return forEveryPlace({ failed: String(values.failed) }, cel.expression);
  if (!isPerPlace) return forEveryPlace(expression.evaluate(values), cel.expression);
  return (index) => {
    const place = question.places[index];
    const placeValues = place === undefined ? values : { ...values, place: placeValue(place) };
    return [toCondition(expression.evaluate(placeValues), cel.expression)];
  };
}

/** Removes `args` if the expression names an unknown argument, or uses the map in any other way than `args.NAME`. */
function withoutUnknownArgs(question: Question, text: string): Values {
  const { unknownArgs } = question;
  if (unknownArgs === undefined) return toCelValues(question);
  const uses = [...text.matchAll(/\bargs\b(?:\.(\w+)\b(?!\s*\())?/g)];
  const { args: _args, ...others } = toCelValues(question);
  return uses.some(([, name]) => name === undefined || unknownArgs.includes(name)) ? others : toCelValues(question);
}

/** Removes a person's field entirely if the expression tests it for something that is unknown. */
function withoutUnknownFields(name: PersonName, who: PolicyRequester, text: string): Values {
  const omit = {
    groups: testsUnknown(who.unknownGroups, () => testedGroups(text, name)),
    onCall: testsUnknown(who.unknownSchedules, () => testedSchedules(text, name)),
    subject: isSubjectUnknown(who) && readsSubject(text, name),
  };
  return omit.groups || omit.onCall || omit.subject ? { [name]: whoValue(who, omit) } : {};
}

function testsUnknown(unknown: readonly string[] | undefined, findTested: () => readonly string[] | null): boolean {
  if (unknown === undefined || unknown.length === 0) return false;
  const tested = findTested();
  return tested === null || unknown.some((name) => tested.includes(name));
}

/** Estimates the cost: the node count, multiplied by the longest list once for each level of loop nesting. */
function evaluationSteps({ nodes, loops, searches }: Expression, question: Question): number {
  const { places, risks, who, beneficiary = who, args } = question;
  const labels = places.map((place) => Object.keys(place.labels).length);
  const people = [who, beneficiary].flatMap(({ groups, onCall = [] }) => [groups.length, onCall.length]);
  const sizes = [places.length, risks.length, ...people, Object.keys(args).length];
  const longest = [...labels, ...sizes, nodes].reduce((max, size) => Math.max(max, size), 1);
  return (nodes + searches * searchSteps) * longest ** loops;
}

function forEveryPlace(outcome: Outcome, expression: string): PerPlace {
  const condition = [toCondition(outcome, expression)];
  return () => condition;
}

function toCondition(outcome: Outcome, expression: string): Condition {
  if (typeof outcome === "boolean") return { description: `if ${expression}`, holds: yesOrNo(outcome) };
  return { description: `if ${expression}: cannot be decided, ${outcome.failed}`, holds: "open", lacks: "arguments" };
}

function tryValues(values: () => Values): Values | { readonly failed: string } {
  try {
    return values();
  } catch (error) {
    return { failed: error instanceof Error ? error.message : "its values cannot be read" };
  }
}
