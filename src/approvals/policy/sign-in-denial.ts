// Builds the refusal for a command that a rule might allow after a sign-in, and says whose sign-in is missing.

import { assurances } from "../../core/person.ts";
import type { PersonMatch } from "../../core/policy/match.ts";
import type { Decision, PolicyRequester, Question, Rule } from "../../core/policy/policy.ts";
import { mayBeNamedSubject, requiresSignIn, unknownMemberships } from "./match-who.ts";

export type Denial = Pick<Extract<Decision, { kind: "deny" }>, "kind" | "code" | "rule" | "reason">;

/** `command` names the verb and its place. */
export function signInDenial(rule: Rule, question: Question, command: string): Denial {
  return (
    checkSlackOnlyGroups(rule, question, command) ??
    checkBeneficiary(rule, question, command) ??
    requesterDenial(rule, question, command)
  );
}

function checkSlackOnlyGroups(
  { name, match }: Rule,
  { who, beneficiary = who }: Question,
  command: string,
): Denial | null {
  const ofRequester = slackOnlyGroups(match, who);
  const expired = ofRequester.filter((group) => who.unconfirmedGroups?.includes(group) === true);
  if (expired.length > 0) {
    const reason = `${command} is for people in ${expired.join(" or ")}. The groups of your last sign-in expired, and a Slack user group does not count here.`;
    return { kind: "deny", code: "groups-too-old", rule: name, reason };
  }

  const unverified = [...ofRequester, ...slackOnlyGroups(match.beneficiary ?? { groups: [] }, beneficiary)];
  if (unverified.length === 0) return null;

  const reason = `You may not use ${command}: rule ${name} requires sign-in, so the Slack user group of ${unverified.join(" or ")} does not count. An admin can add “members” or “idpGroups” to the group.`;
  return { kind: "deny", code: "no-rule", rule: "", reason };
}

/** The requester is known well enough, so it is the person who gets the access who must sign in. */
function checkBeneficiary({ name, match }: Rule, { who, beneficiary = who }: Question, command: string): Denial | null {
  if (!isDecidable(match, who) || match.beneficiary === undefined || beneficiary === who) return null;

  const missing =
    describeUnknown(match.beneficiary, beneficiary, beneficiaryPronouns) || " The person who gets the access is not.";
  const reason = `${command} is only for giving access to ${formatPeople(match.beneficiary)}.${missing} Ask them to type \`/ops login\`.`;
  return { kind: "deny", code: "denied-by-policy", rule: name, reason };
}

function requesterDenial({ name, match }: Rule, { who }: Question, command: string): Denial {
  const people = isDecidable(match, who) ? { ...match, ...match.beneficiary } : match;
  const unknown = describeUnknown(people, who, requesterPronouns);

  const code = unknown !== "" && who.subject ? "groups-too-old" : "not-linked";
  const only = unknown === "" ? "only " : "";
  const reason = `${command} is ${only}for ${formatPeople(people, unknown)}.${unknown}`;
  return { kind: "deny", code, rule: name, reason };
}

/** The rule's groups that a person is in by Slack's user groups alone, where no sign-in would change that. */
function slackOnlyGroups(match: PersonMatch, who: PolicyRequester): PersonMatch["groups"] {
  const memberships = match.groups.filter((group) => who.groups.includes(group));
  const isUnverified = requiresSignIn(match) && memberships.every((group) => who.weakGroups?.includes(group) === true);
  return isUnverified && requiresSignIn(who) ? memberships : [];
}

/** Text to add to a denial that may not apply to these people; "" if it is known to apply. */
export function formatUncertainDenial({ match }: Rule, { who, beneficiary }: Question): string {
  const forRequester = describeUnknown(match, who, requesterPronouns);
  if (forRequester !== "")
    return `${forRequester} If it is not about you, ${who.subject ? "sign in again:" : "type"} \`/ops login\`.`;
  if (beneficiary === undefined) return "";
  const forOther = describeUnknown(match.beneficiary ?? match, beneficiary, beneficiaryPronouns);
  return forOther === "" ? "" : `${forOther} If it is not about them, ask them to type \`/ops login\`.`;
}

interface Pronouns {
  readonly withoutSignIn: string;
  readonly their: string;
  readonly are: string;
  readonly them: string;
}

const requesterPronouns: Pronouns = { withoutSignIn: "Until you sign in,", their: "your", are: "you are", them: "you" };
const beneficiaryPronouns: Pronouns = {
  withoutSignIn: "The person who gets the access is not signed in, so",
  their: "their",
  are: "they are",
  them: "them",
};

/** Explains that the rule depends on groups or a sign-in that are unknown for this person; else "". */
function describeUnknown(
  match: PersonMatch,
  who: PolicyRequester,
  { withoutSignIn, their, are, them }: Pronouns,
): string {
  const unknown = match.groups.some((group) => who.groups.includes(group)) ? [] : unknownMemberships(match.groups, who);
  if (unknown.length > 0) {
    const why = who.subject ? `The groups of ${their} last sign-in expired, so` : withoutSignIn;
    return ` ${why} I can't tell whether ${are} in ${unknown.join(" or ")}.`;
  }
  return mayBeNamedSubject(match.subjects ?? [], who)
    ? ` ${withoutSignIn} I can't tell whether this rule is about ${them}.`
    : "";
}

/** Whether the rule can be decided for this person without a further sign-in. */
function isDecidable(match: PersonMatch, who: PolicyRequester): boolean {
  const hasAssurance = assurances.indexOf(who.assurance) >= assurances.indexOf(match.assurance ?? "none");
  return hasAssurance && describeUnknown(match, who, requesterPronouns) === "";
}

function formatPeople(match: PersonMatch, unknown = ""): string {
  if (unknown === "") return `people who are signed in${match.assurance === "linked-step-up" ? " freshly" : ""}`;
  return match.groups.length > 0 ? `people in ${match.groups.join(" or ")}` : "the people whom the rule names";
}
