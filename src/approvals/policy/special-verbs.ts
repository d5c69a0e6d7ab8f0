// Lists the verbs that the rules treat differently from all others.

import type { Policy, Rule } from "../../core/policy/policy.ts";
import { drillVerb } from "../../core/records/drill.ts";
import { statementVerb } from "../../core/records/statement.ts";

/** Every member may see help, their own identity and output, and sign in and out. Otherwise nobody could link an account. */
const selfVerbs: ReadonlySet<string> = new Set([
  "help",
  "login",
  // Whoever holds the grant may confirm their own terminal.
  "login shell",
  "logout",
  "whoami",
  "output",
  // For their own keys. `decidePasskeys` decides about those of others, and about each enrolment.
  "passkeys",
  "passkey add",
  "passkey remove",
]);

export function isSelfServiceVerb(verb: string): boolean {
  return selfVerbs.has(verb);
}

/** A rule that allows all immediate verbs (`actions: own`) does not allow these. */
const nameOnlyVerbs: ReadonlySet<string> = new Set(["unlink"]);

/** The rules that apply to a verb. A verb that takes something from others is allowed only by a rule that names it. */
export function rulesFor({ rules }: Policy, verb: string): readonly Rule[] {
  // Not even `verbs: "*"` allows a drill. The other rules still apply to the change that its fault makes.
  if (verb === drillVerb)
    return rules.filter(
      ({ effect, match }) => effect.kind === "deny" || match.verbs.some((v) => v.startsWith("drill")),
    );
  // A watch posts to a channel for months. No wildcard of an older policy was written with that in mind.
  if (verb === "watch")
    return rules.filter(({ effect, match }) => effect.kind === "deny" || match.verbs.some((v) => /^watch\*?$/.test(v)));
  // These rules are asked only about agents.
  if (verb === "output")
    return rules.filter(({ effect, match }) => effect.kind === "deny" || match.verbs.includes(verb));
  if (!nameOnlyVerbs.has(verb)) return rules;
  return rules.filter(({ effect, match }) => effect.kind === "deny" || match.verbs.length > 0);
}

/** The verb only shows what a rule would require, not what the rule protects. So a rule with approvals allows it. */
export function onlyExplainsRules(verb: string): boolean {
  return verb === "can-i";
}

/**
 * Verbs that always need an approval. A policy change could allow its author anything, and a schedule acts for months.
 */
export const alwaysNeedApproval: ReadonlySet<string> = new Set([
  "policy apply",
  "schedule",
  "window open",
  "access review start",
  statementVerb,
]);
