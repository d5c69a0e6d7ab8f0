// Evaluates a rule's conditions on the requester, the beneficiary, the verb, its arguments and its risks.

import { getOwn } from "../../core/get-own.ts";
import type { GroupName } from "../../core/ids.ts";
import { assurances, parseSubject } from "../../core/person.ts";
import type { Match, PersonMatch } from "../../core/policy/match.ts";
import type { PolicyRequester, Question } from "../../core/policy/policy.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { type Condition, type Holds, makeCondition, moreCertainMatch, yesOrNo } from "./condition.ts";
import { normalizeArgument } from "./normalize-argument.ts";

/** A rule that names only the verb's intent can restrict the verb, but never allow it. */
function matchesVerb(wanted: readonly string[], { verb, intent }: Question): Holds {
  if (matchesAnyWildcard(wanted, verb)) return "yes";
  return intent !== undefined && matchesAnyWildcard(wanted, intent) ? "open" : "no";
}

export function whatConditions(match: Match, question: Question): readonly Condition[] {
  const conditions: Condition[] = [];
  const add = (what: string, given: string, wanted: readonly string[], holds: boolean) =>
    conditions.push(makeCondition(what, given, wanted, yesOrNo(holds)));
  if (match.verbs.length > 0)
    conditions.push(makeCondition("verb", question.verb, match.verbs, matchesVerb(match.verbs, question)));
  if (match.verbKinds.length > 0)
    add("action", question.verbKind, match.verbKinds, match.verbKinds.includes(question.verbKind));
  if (match.risks.length > 0) add("risks", list(question.risks), match.risks, overlap(match.risks, question.risks));
  const { newRisks = [] } = match;
  const added = question.risks.filter((risk) => question.newRisks?.includes(risk) !== false);
  if (newRisks.length > 0) add("new risks", list(added), newRisks, overlap(newRisks, added));
  const { repositories } = match;
  if (repositories !== undefined) {
    // Git hosts ignore the case of repository names.
    const given = question.repository?.toLowerCase();
    const wanted = repositories.map((repository) => repository.toLowerCase());
    add("repository", given ?? "none", repositories, given !== undefined && matchesAnyWildcard(wanted, given));
  }
  for (const [argument, values] of Object.entries(match.args)) {
    const given = getOwn(question.args, argument);
    add(`argument ${argument}`, given ?? "not given", values, given !== undefined && fitsArg(argument, values, given));
  }
  return conditions;
}

function fitsArg(argument: string, values: readonly string[], given: string): boolean {
  const alike = values.map((value) => normalizeArgument(argument, value));
  return matchesAnyWildcard(values, given) || alike.includes(normalizeArgument(argument, given));
}

/**
 * Conditions on the requester and the beneficiary. A deny rule matches if either is among the people it names, so
 * nobody can get access through another person. If a rule has its own `beneficiary`, its other conditions apply only to
 * the requester.
 */
export function peopleConditions(match: Match, { who, beneficiary }: Question, denies: boolean): readonly Condition[] {
  const forRequester = whoConditions(match, who, "the asker");
  if (match.beneficiary !== undefined)
    return [...forRequester, ...whoConditions(match.beneficiary, beneficiary ?? who, "who gains access")];
  if (!denies || beneficiary === undefined) return forRequester;
  return moreCertainMatch(forRequester, whoConditions(match, beneficiary, "who gains access"));
}

/**
 * Slack's admins edit its user groups. So where a rule requires sign-in, they count as unknown: they allow nothing, but
 * still restrict.
 */
export function withVerifiedGroups(match: Match, question: Question): Question {
  const { who, beneficiary } = question;
  const requester = verifiedAs(match, who);
  const grantee = verifiedAs(match.beneficiary ?? {}, beneficiary ?? who);
  if (grantee === (beneficiary ?? who)) return requester === who ? question : { ...question, who: requester };
  return { ...question, who: requester, beneficiary: grantee };
}

function verifiedAs(match: Pick<PersonMatch, "assurance">, who: PolicyRequester): PolicyRequester {
  const { groups, weakGroups = [], unknownGroups = [] } = who;
  if (weakGroups.length === 0 || !requiresSignIn(match)) return who;
  const sure = groups.filter((group) => !weakGroups.includes(group));
  return { ...who, groups: sure, unknownGroups: [...unknownGroups, ...weakGroups] };
}

export function requiresSignIn({ assurance = "none" }: Pick<PersonMatch, "assurance">): boolean {
  return assurances.indexOf(assurance) >= assurances.indexOf("linked");
}

function whoConditions(match: PersonMatch, who: PolicyRequester, whom: string): readonly Condition[] {
  const conditions: Condition[] = [];
  const { groups, subjects = [], onCall = [], assurance } = match;
  const prefix = whom === "the asker" ? "" : `${whom}, `;
  if (groups.length > 0) conditions.push(groupCondition(groups, who, whom));
  if (subjects.length > 0) conditions.push(subjectCondition(subjects, who, whom));
  if (onCall.length > 0) {
    const given = who.onCall === undefined ? "not known" : list(who.onCall);
    conditions.push(makeCondition(`${prefix}on call for`, given, onCall, isOnCall(onCall, who)));
  }
  if (assurance !== undefined && assurance !== "none")
    conditions.push({
      description: `${prefix}known by: ${assuranceNames[who.assurance]}; the rule asks for ${assuranceNames[assurance]}`,
      holds: assurances.indexOf(who.assurance) >= assurances.indexOf(assurance) ? "yes" : "unlinked",
    });
  return conditions;
}

/** Membership is unknown if the person has not signed in, or the sign-in has expired. */
function groupCondition(groups: Match["groups"], who: PolicyRequester, whom: string): Condition {
  const unknown = unknownAmong(groups, who);
  const holds = overlap(groups, who.groups) ? "yes" : unknown.length > 0 ? "unlinked" : "no";
  const given = holds === "unlinked" ? `${list(who.groups)}; not known for ${list(unknown)}` : list(who.groups);
  return makeCondition(`groups of ${whom}`, given, groups, holds);
}

export function unknownAmong(
  groups: readonly GroupName[],
  { unknownGroups = [] }: PolicyRequester,
): readonly GroupName[] {
  return groups.filter((group) => unknownGroups.includes(group));
}

/** A person who has not signed in may be any of the subjects that are named by sign-in. */
function subjectCondition(subjects: readonly string[], who: PolicyRequester, whom: string): Condition {
  const given = [who.userId, who.subject ?? ""].filter((name) => name !== "");
  const isNamed = overlap(subjects, given);
  const mayBe = mayBeNamed(subjects, who);
  return makeCondition(
    whom,
    `${list(given)}${mayBe ? ", not signed in" : ""}`,
    subjects,
    mayBe ? "unlinked" : yesOrNo(isNamed),
  );
}

export function mayBeNamed(subjects: readonly string[], who: PolicyRequester): boolean {
  if (!isSubjectUnknown(who) || subjects.includes(who.userId)) return false;
  return subjects.some((subject) => parseSubject(subject) !== null);
}

export function isSubjectUnknown({ subject, assurance }: PolicyRequester): boolean {
  return !subject && assurances.indexOf(assurance) < assurances.indexOf("linked");
}

function isOnCall(wanted: readonly string[], { onCall: now, unknownSchedules = [] }: PolicyRequester): Holds {
  if (now === undefined) return "open";
  if (overlap(wanted, now)) return "yes";
  return overlap(wanted, unknownSchedules) ? "open" : "no";
}

const assuranceNames = {
  none: "the Slack account",
  directory: "the directory",
  linked: "a sign-in",
  "linked-step-up": "a fresh sign-in",
} as const;

function overlap(wanted: readonly string[], given: readonly string[]): boolean {
  return wanted.some((name) => given.includes(name));
}

function list(names: readonly string[]): string {
  return names.join(", ") || "none";
}
