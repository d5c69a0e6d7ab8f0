// Rejects policy rules that require approvals for reads and immediate verbs, which cannot wait for them.
import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { matchesWildcard } from "../../core/text/glob.ts";

/**
 * Such a rule would refuse the reads that it names, so loading says what to write instead. A rule that names neither
 * verbs nor actions also covers changes, and is fine.
 */
export function waitingProblems(rule: Rule, index: number, facts: PolicyFacts): readonly PolicyProblem[] {
  if (rule.effect.kind !== "approvals") return [];
  const path = ["policy", "rules", index, "when"];
  const { verbs, verbKinds } = rule.match;
  const { changing = facts.verbs } = facts;
  const matchesAny = (verb: string, names: readonly string[]): boolean =>
    names.some((name) => matchesWildcard(verb, name));
  return [
    ...verbKinds.flatMap((kind, position) =>
      kind === "change"
        ? []
        : [{ path: [...path, "actions", position], message: formatCannotWait(rule, `“${kind}”`), actual: kind }],
    ),
    ...verbs.flatMap((verb, position) =>
      matchesAny(verb, changing) || !matchesAny(verb, facts.verbs)
        ? []
        : [{ path: [...path, "verbs", position], message: formatCannotWait(rule, `“${verb}”`), actual: verb }],
    ),
  ];
}

function formatCannotWait({ name }: Rule, subject: string): string {
  return `Rule “${name}” asks for approvals, and ${subject} can't wait for them: it is shown or done at once. Write “allow: true” or “deny: …” for it, or leave it out here`;
}
