// Says what a rule's demand for a passkey means for people without one, and beside a demand for a fresh sign-in.

import type { VoteConditions } from "../../core/policy/policy.ts";
import type { VoteMode } from "./vote-conditions.ts";

export function demandsFreshSignIn({ assurance, stepUp }: VoteConditions): boolean {
  return stepUp !== undefined || assurance === "linked-step-up";
}

/** Whether nothing but a sign-in meets its demand for a fresh one. */
export function insistsOnSignIn(conditions: VoteConditions): boolean {
  return demandsFreshSignIn(conditions) && conditions.passkeyMeetsStepUp !== true;
}

/** Nobody can meet that, since a vote is confirmed once: by a passkey or by a sign-in. */
export function demandsTwoProofs(conditions: VoteConditions): boolean {
  return conditions.passkey === true && insistsOnSignIn(conditions);
}

/** The modes in which a person could vote. */
export function modesOpenTo(
  { lacksPasskey = false }: { readonly lacksPasskey?: boolean | undefined },
  modes: readonly VoteMode[],
): readonly VoteMode[] {
  return lacksPasskey ? modes.filter(({ asked }) => asked.passkey !== true) : modes;
}
