// Merges two policy decisions on one question into one that is at least as strict as each.
import type { Decision } from "../../core/policy/policy.ts";
import { stricterRequirement } from "./strictest.ts";

export function stricterDecision(first: Decision, second: Decision): Decision {
  if (first.kind === "deny" || second.kind === "allow") return first;
  if (second.kind === "deny" || first.kind === "allow") return second;
  const others = second.rules.filter((rule) => !first.rules.includes(rule));
  if (others.length === 0) return first;
  return {
    ...first,
    rules: [...first.rules, ...others],
    requirement: stricterRequirement(first.requirement, second.requirement),
  };
}
