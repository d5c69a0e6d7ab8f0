// Refuses a rule's keys about passkeys where nobody could meet them, or where they have no effect.

import type { PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import type { Requirement } from "../../core/policy/policy.ts";
import { demandsFreshSignIn, demandsTwoProofs } from "../quorum/passkeys.ts";

export function passkeyProblems(
  requirement: Requirement,
  path: PolicyProblem["path"],
  { hasWebPage = false }: PolicyFacts,
): readonly PolicyProblem[] {
  const problems: PolicyProblem[] = [];
  for (const key of ["passkey", "passkeyMeetsStepUp"] as const)
    if (requirement[key] === true && !hasWebPage)
      problems.push({
        path: [...path, key],
        message: `Passkeys work only on the web page. Add the section “web”, or remove “${key}”`,
      });

  if (demandsTwoProofs(requirement))
    problems.push({
      path: [...path, "passkey"],
      message:
        "An approval is confirmed by a passkey or by a fresh sign-in, never by both. Remove one of the two demands, or add “passkeyMeetsStepUp: true”",
    });

  if (requirement.passkeyMeetsStepUp === true && !demandsFreshSignIn(requirement))
    problems.push({
      path: [...path, "passkeyMeetsStepUp"],
      message:
        "This rule demands no fresh sign-in that a passkey could meet. To demand a passkey, write “passkey: true”",
    });
  return problems;
}
