// Repeats a question for each object that its writes affect. These questions can only restrict.

import { getOwn } from "../../core/get-own.ts";
import { type AffectedPlace, placeKey } from "../../core/policy/affected.ts";
import type { Policy, Question } from "../../core/policy/policy.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { spellingKey } from "../../core/text/spelling.ts";
import { placeAtClaims, placeInNamespaces } from "./in-namespaces.ts";

export function affectedPlaces({ verbKind, places, affects }: Question): readonly AffectedPlace[] {
  if (verbKind !== "change") return places.flatMap(placeAtClaims);
  const listed = affects === undefined ? [] : [...new Set(places.map(placeKey))].flatMap((key) => affects[key] ?? []);
  return [...[...places, ...listed].flatMap(placeInNamespaces), ...listed];
}

/** The command as if it had been typed for that one object, so that nothing else in the plan relaxes it. */
export function askAbout(question: Question, place: AffectedPlace): Question {
  const { steps: _steps, implied: _implied, affects: _affects, needsRule: _needsRule, ...shared } = question;
  const { cluster, namespace, kind, resource, name } = place;
  const { target, ...args }: Record<string, string> = question.args;
  const start = `${cluster}:${namespace === null || kind === "namespace" ? "" : `${namespace}/`}`;
  const path = `${start}${resource && `${resource}/`}${name}`;
  if (args.cluster !== undefined && cluster !== "") args.cluster = cluster;
  if (args.namespace !== undefined && namespace !== null) args.namespace = namespace;
  if (target !== undefined && name !== "") args.target = path;
  const targetStart = cluster && (namespace === null ? start : path);
  return { ...shared, args, places: [place], ...(target !== undefined && name === "" && { targetStart }) };
}

/** The other verbs for what happens to that object. They are asked as in `impliedQuestions`. */
export function askAsOtherVerbs(
  { verbs }: Pick<Policy, "verbs">,
  question: Question,
  place: AffectedPlace,
): readonly Question[] {
  if (place.countsAs === undefined) return [];

  const about = askAbout({ ...question, args: { ...question.args, target: "" } }, place);
  const { unknownArgs: _unknownArgs, intent: _intent, isTypedWord: _isTypedWord, ...shared } = about;
  const { target, runbook } = about.args;
  const args = { ...(target && { target }), ...(runbook !== undefined && { runbook }) };

  const isLikeApply = getOwn(verbs, question.verb)?.isLikeApply === true;

  return place.countsAs
    .filter(({ verb }) => verb !== question.verb)
    .map((effect) => ({
      ...shared,
      ...effect,
      args: { ...args, ...effect.args },
      ...(isLikeApply ? { typed: effect.verb } : { typed: question.typed ?? question.verb, impliedBy: question.verb }),
    }));
}

export function affectedQuestions(policy: Pick<Policy, "verbs">, question: Question): readonly Question[] {
  return affectedPlaces(question).flatMap((place) => [
    askAbout(question, place),
    ...askAsOtherVerbs(policy, question, place),
  ]);
}

/** Keeps the first of the places that no rule or freeze tells apart, since a namespace holds thousands that are alike. */
export function distinctPlaces({ rules, freezes }: Policy, places: readonly AffectedPlace[]): readonly AffectedPlace[] {
  const matches = [...rules, ...freezes].map(({ match }) => match);
  const seesAll = matches.some((match) => match.args.target || /\b(?:places?|args)\b/.test(match.if?.expression ?? ""));
  if (seesAll || freezes.some(({ narrow }) => narrow !== undefined)) return places;
  const named = matches.flatMap((match) => [...Object.keys(match.labels), ...(match.withoutLabels ?? [])]);
  const keys = new Set(named.map(spellingKey));
  const patterns = matches.map(({ names }) => names).filter((names) => names.length > 0);
  const groups = Map.groupBy(places, ({ name, labels, ...rest }) => {
    const fits = name && patterns.map((names) => matchesAnyWildcard(names, name));
    const compared = keys.size === 0 ? [] : Object.entries(labels).filter(([key]) => keys.has(spellingKey(key)));
    return JSON.stringify([rest, fits, compared]);
  });
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}
