// Asks the policy engine what a request needs, and says how two such outcomes differ.

import { distinctBy } from "../../core/lists.ts";
import type { Policy, Question, Requirement } from "../../core/policy/policy.ts";
import { counted } from "../../core/text/plural.ts";
import { formatDuration } from "../../core/time/duration.ts";
import { ruleDemandingUndo } from "../policy/demands-undo.ts";
import { decidePolicy } from "../policy/policy.ts";
import { requirementCovers } from "../policy/steps.ts";
import { describeDemands } from "../quorum/demands.ts";
import { formatInitialNeed } from "../quorum/format-need.ts";
import { both, isSame, type Pair } from "./pair.ts";

/** A demand besides the votes. Of two with the same name, the one with the lower `max` is stricter. */
interface Term {
  readonly name: string;
  readonly max: number;
  readonly text: string;
}

/** null: refused. */
type Outcome = { readonly requirement: Requirement | null; readonly terms: readonly Term[] } | null;

export interface Difference {
  /** `other`: neither surely asks for all that the other one does. */
  readonly direction: "easier" | "other" | "harder";
  readonly texts: Pair<string>;
  readonly wasRefused: boolean;
  /** It needed approvals or was refused, and now runs at once. */
  readonly becomesFree: boolean;
}

export function decideOutcome(policy: Policy, question: Question): Outcome {
  const decision = decidePolicy(policy, question);
  if (decision.kind === "deny") return null;
  const requirement = decision.kind === "approvals" ? decision.requirement : null;
  const undo = ruleDemandingUndo(policy, question) === null ? [] : [demand("an automatic undo")];
  return {
    requirement,
    terms: [...limitTerms(policy, question), ...undo, ...(requirement ? voteTerms(requirement) : [])],
  };
}

const demand = (text: string): Term => ({ name: text, max: 0, text });

/** A rule's limits count exactly where a limit that nothing meets would refuse the request. */
function limitTerms(policy: Policy, question: Question): readonly Term[] {
  const terms = policy.rules.flatMap((rule) => {
    if (rule.limits === undefined) return [];
    const rules = policy.rules.map((other) => (other === rule ? { ...rule, limits: { objects: -1 } } : other));
    if (decidePolicy({ ...policy, rules }, question).kind !== "deny") return [];
    return Object.entries(rule.limits).map(([name, max]) => ({
      name,
      max,
      text: `at most ${counted(max, name.slice(0, -1))}`,
    }));
  });
  return distinctBy(
    terms.toSorted((a, b) => b.max - a.max),
    (term) => term.name,
  );
}

function voteTerms(requirement: Requirement): readonly Term[] {
  const { expiresInMs, startWithinMs, denyThreshold } = requirement;
  const patterns = (["reasonToAsk", "reasonToApprove"] as const).flatMap((key) => {
    const rule = requirement[key];
    const others = rule.kind === "pattern" ? (rule.also ?? []) : [];
    return others.flatMap((other) => demandTerms({ ...requirement, [key]: { ...rule, ...other } }));
  });
  return [
    ...distinctBy([...demandTerms(requirement), ...patterns], (term) => term.name),
    { name: "expiry", max: expiresInMs, text: `expires after ${formatDuration(expiresInMs)}` },
    { name: "start", max: startWithinMs, text: `starts within ${formatDuration(startWithinMs)}` },
    { name: "denials", max: denyThreshold, text: `ends with ${counted(denyThreshold, "denial")}` },
  ];
}

/** A fresh sign-in that a passkey can replace is the same demand, and less strict. */
function demandTerms(requirement: Requirement): readonly Term[] {
  const { passkeyMeetsStepUp: _, ...strict } = requirement;
  const texts = describeDemands(requirement);
  return describeDemands(strict).map((name, index) => {
    const text = texts[index] ?? name;
    return { name, max: text === name ? 0 : 1, text };
  });
}

/** null if they ask for the same. */
export function compareOutcomes(outcomes: Pair<Outcome>): Difference | null {
  const [before, after] = outcomes;
  const [wasEnough, isEnough] = [covers(before, after), covers(after, before)];
  if (wasEnough && isEnough) return null;
  const texts = both(outcomes, (outcome, side) => formatOutcome(outcome, side === 0 ? after : before));
  return {
    direction: wasEnough ? "easier" : isEnough ? "harder" : "other",
    texts: isSame(texts) ? [texts[0], `${texts[1]} (other conditions on the votes)`] : texts,
    wasRefused: before === null,
    becomesFree: after?.requirement === null && before?.requirement !== null,
  };
}

/** Whether a request that passes `strict` surely passes `other`. */
function covers(strict: Outcome, other: Outcome): boolean {
  if (strict === null || other === null) return strict === null;
  if (other.requirement !== null && !requirementCovers(strict.requirement, other.requirement)) return false;
  return other.terms.every(({ name, max }) => strict.terms.some((term) => term.name === name && term.max <= max));
}

const formatVotes = (requirement: Requirement | null): string =>
  requirement === null ? "no approval" : formatInitialNeed(requirement.need);

/** Names only what differs. The terms of votes are left out where the other outcome has no votes. */
function formatOutcome(outcome: Outcome, other: Outcome): string {
  if (outcome === null) return "refused";
  const { requirement, terms } = outcome;
  const head = formatVotes(requirement);
  if (other === null) return head;
  const unsaid = [...other.terms, ...(requirement && !other.requirement ? voteTerms(requirement) : [])];
  const own = terms.map(({ text }) => text).filter((text) => !unsaid.some((term) => term.text === text));
  const hasOtherTerms = own.length > 0 || other.terms.length > terms.length;
  if (hasOtherTerms && head === formatVotes(other.requirement)) return own.sort().join("; ") || "no such demand";
  return own.length === 0 ? head : `${head} (${own.sort().join("; ")})`;
}
