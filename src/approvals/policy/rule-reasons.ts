// Builds a decision's tree of reasons: the freeze that blocks it, and how each rule has fared.

import type { Because, Freeze, Rule } from "../../core/policy/policy.ts";
import type { LimitCheck } from "./limits.ts";
import type { MatchResult } from "./match.ts";
import { countsAnywhere, type MatchedRule, type Matches } from "./rules-in-force.ts";

export function listReasons(matches: Matches, freezes: readonly Freeze[]): readonly Because[] {
  return [...freezes.map(freezeNode), ...matches.applying.map((entry) => ruleNode(entry, matches))];
}

function ruleNode({ rule, matched }: MatchedRule, matches: Matches): Because {
  const stands = countsAnywhere(rule, matches);
  const measured = matches.limitChecks.get(rule);
  const reasons = [...matched.because, ...(measured?.because ?? [])];
  return {
    rule: rule.name,
    message: formatRuleStatus(rule, matched, { stands, measured }),
    holds: stands,
    of: reasons,
  };
}

function formatRuleStatus(
  rule: Rule,
  matched: MatchResult,
  { stands, measured }: { readonly stands: boolean; readonly measured: LimitCheck | undefined },
): string {
  if (matched.places.size === 0)
    return matched.ifLinked.size > 0 ? "matches only people who are signed in" : "does not match";
  if (!stands) return "matches, but is replaced";
  if (measured !== undefined && measured.exceeded !== null) return `matches, but denies: ${measured.exceeded}`;
  if (rule.onlyRestricts) return "adds its approvals to what other rules permit";
  if (rule.effect.kind === "approvals" && matched.surely.size === 0)
    return "may match: asks for approvals, lets nothing";
  if (rule.effect.kind === "allow" && matched.surely.size === 0)
    return "may match: its limits hold, but it allows nothing";
  return effectLabels[rule.effect.kind];
}

function freezeNode(freeze: Freeze): Because {
  return { rule: freeze.name, message: `freezes changes now: ${freeze.reason}`, holds: true, of: [] };
}

const effectLabels = {
  allow: "matches and allows",
  deny: "matches and denies",
  approvals: "matches and asks for approvals",
} as const;
