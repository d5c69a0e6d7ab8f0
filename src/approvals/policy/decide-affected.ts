// Adds to a decision the denials, approvals and freezes of the objects that the change affects.

import { type AffectedPlace, describeAffected } from "../../core/policy/affected.ts";
import type { Decision, Policy, Question } from "../../core/policy/policy.ts";
import { affectedPlaces, askAbout, distinctPlaces } from "./affected.ts";
import { combinedRequirement } from "./strictest.ts";

/** `decide` must ask for no permitting rule. */
export function withAffected(
  policy: Policy,
  question: Question,
  own: Decision,
  decide: (policy: Policy, question: Question) => Decision,
): Decision {
  const places = affectedPlaces(question);
  if (own.kind === "deny" || places.length === 0) return own;
  const unlimited = { ...policy, rules: policy.rules.map(({ limits: _, ...rule }) => rule) };
  const others = { ...unlimited, rules: unlimited.rules.filter(({ match }) => match.kinds.join() !== "namespace") };
  const ownRules = own.kind === "approvals" ? own.rules : [];
  const added = new Map<string, AffectedPlace>();
  let temporary: Decision | undefined;
  for (const place of distinctPlaces(policy, places)) {
    // No Namespace is deleted with an object that stays, and none is inside a namespace.
    const sparesNamespaces = place.operation !== "delete" || (place.kind === "" && place.namespace !== null);
    const part = decide(question.verb === "delete" && sparesNamespaces ? others : unlimited, askAbout(question, place));
    for (const rule of part.kind === "approvals" ? part.rules : [])
      if (!ownRules.includes(rule) && !added.has(rule)) added.set(rule, place);
    if (part.kind !== "deny") continue;
    const reason = `${part.reason.replace(/(?<![.!?])$/, ".")} This ${formatEffect(place)}.`;
    const denial = { ...part, reason, because: [reasonNode(part.rule, place)] };
    // Nobody should wait for the end of a freeze only to be denied.
    if (part.code !== "frozen" && part.code !== "gate-closed") return denial;
    temporary ??= denial;
  }
  const rules = [...ownRules, ...added.keys()];
  const requirement = combinedRequirement(policy.rules.filter(({ name }) => rules.includes(name)));
  if (temporary !== undefined || added.size === 0 || requirement === null) return temporary ?? own;
  const because = own.because.filter(({ rule }) => !added.has(rule));
  for (const [rule, place] of added) because.push(reasonNode(rule, place));
  // A time that an added rule states would otherwise replace a shorter default.
  const first = own.kind === "approvals" ? own.requirement : requirement;
  const keys = ["expiresInMs", "startWithinMs", "denyThreshold"] as const;
  const caps = Object.fromEntries(keys.map((key) => [key, Math.min(first[key], requirement[key])]));
  return { kind: "approvals", rules, requirement: { ...requirement, ...caps }, because, policy: own.policy };
}

const formatEffect = (place: AffectedPlace): string =>
  `also ${place.operation === "delete" ? "deletes" : "affects"} ${describeAffected(place)}`;

/** It leaves out the rule's conditions, which would spell the name and the labels of a hidden object. */
const reasonNode = (rule: string, place: AffectedPlace) =>
  ({ rule, message: `holds because this ${formatEffect(place)}`, holds: true, of: [] }) as const;
