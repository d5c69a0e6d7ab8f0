// Adds to a decision the denials, approvals and freezes of the objects that the change affects.

import { type AffectedPlace, describeAffected } from "../../core/policy/affected.ts";
import type { Because, Decision, Policy, Question } from "../../core/policy/policy.ts";
import { affectedPlaces, askAbout, askAsOtherVerbs, distinctPlaces } from "./affected.ts";
import { policyAt } from "./affected-rules.ts";
import { combinedRequirement } from "./strictest.ts";

type Denial = Extract<Decision, { readonly kind: "deny" }>;

/** It must ask for no permitting rule. */
type Decide = (policy: Policy, question: Question) => Decision;

export function withAffected(policy: Policy, question: Question, own: Decision, decide: Decide): Decision {
  const places = affectedPlaces(question);
  if (own.kind === "deny" || places.length === 0) return own;

  const ownRules = own.kind === "approvals" ? own.rules : [];
  const added = new Map<string, AffectedPlace>();
  let temporary: Denial | undefined;
  for (const { place, part } of decideEach(policy, question, decide)) {
    const rules = part.kind === "approvals" ? part.rules : [];
    for (const rule of rules.filter((name) => !ownRules.includes(name) && !added.has(name))) added.set(rule, place);
    if (part.kind !== "deny") continue;

    // Nobody should wait for the end of a freeze only to be denied.
    if (part.code !== "frozen" && part.code !== "gate-closed") return explainDenial(part, place);
    temporary ??= explainDenial(part, place);
  }
  return temporary ?? withApprovals(policy, own, added);
}

function* decideEach(
  policy: Policy,
  question: Question,
  decide: Decide,
): Generator<{ readonly place: AffectedPlace; readonly part: Decision }> {
  const rulesAt = policyAt(policy, question);
  for (const place of distinctPlaces(policy, affectedPlaces(question)))
    for (const asked of [askAbout(question, place), ...askAsOtherVerbs(policy, question, place)])
      yield { place, part: decide(rulesAt(asked, place), asked) };
}

function explainDenial(denial: Denial, place: AffectedPlace): Denial {
  const reason = `${denial.reason.replace(/(?<![.!?])$/, ".")} This ${formatEffect(place)}.`;
  return { ...denial, reason, because: [reasonNode(denial.rule, place)] };
}

/** `added` has the first place for which each further rule holds. */
function withApprovals(policy: Policy, own: Decision, added: ReadonlyMap<string, AffectedPlace>): Decision {
  const rules = [...(own.kind === "approvals" ? own.rules : []), ...added.keys()];
  const requirement = combinedRequirement(policy.rules.filter(({ name }) => rules.includes(name)));
  if (added.size === 0 || requirement === null) return own;

  const because = own.because.filter(({ rule }) => !added.has(rule));
  for (const [rule, place] of added) because.push(reasonNode(rule, place));

  // A time that an added rule states would otherwise replace a shorter default.
  const first = own.kind === "approvals" ? own.requirement : requirement;
  const keys = ["expiresInMs", "startWithinMs", "denyThreshold"] as const;
  const caps = Object.fromEntries(keys.map((key) => [key, Math.min(first[key], requirement[key])]));
  return { kind: "approvals", rules, requirement: { ...requirement, ...caps }, because, policy: own.policy };
}

function formatEffect(place: AffectedPlace): string {
  if (place.claims !== undefined && place.original !== undefined) return `concerns ${describeAffected(place)}`;
  return `also ${place.operation === "delete" ? "deletes" : "affects"} ${describeAffected(place)}`;
}

/** It leaves out the rule's conditions, which would spell the name and the labels of a hidden object. */
function reasonNode(rule: string, place: AffectedPlace): Because {
  return { rule, message: `holds because this ${formatEffect(place)}`, holds: true, of: [] };
}
