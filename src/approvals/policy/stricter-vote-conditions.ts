// Merges two sets of vote conditions (assurance, fresh sign-in, passkey, hours) into one that satisfies both.
// Lists of `acr` values without a common member refuse the request, because an empty list would require nothing.

import { distinctBy } from "../../core/lists.ts";
import type { Assurance } from "../../core/person.ts";
import type { ApproverHours, StepUp, VoteConditions } from "../../core/policy/policy.ts";
import { isAtLeast, minAssurance } from "../quorum/assurance.ts";
import { insistsOnSignIn } from "../quorum/passkeys.ts";
import { hasSameConditions } from "../quorum/vote-conditions.ts";

export function stricterVoteConditions(a: VoteConditions, b: VoteConditions): VoteConditions {
  const assurance = higherAssurance(a.assurance, b.assurance);
  const stepUp = stricterStepUp(a.stepUp, b.stepUp);
  const hours = union(a.hours ?? [], b.hours ?? []);
  return {
    ...(assurance === undefined ? {} : { assurance }),
    ...(stepUp === undefined ? {} : { stepUp }),
    ...stricterPasskeyConditions(a, b),
    ...(hours.length === 0 ? {} : { hours }),
  };
}

/** A passkey stands in for the fresh sign-in only if each side that demands one says so. */
function stricterPasskeyConditions(a: VoteConditions, b: VoteConditions): VoteConditions {
  const passkey = a.passkey ?? b.passkey;
  const passkeyMeetsStepUp = (a.passkeyMeetsStepUp ?? b.passkeyMeetsStepUp) && ![a, b].some(insistsOnSignIn);
  return { ...(passkey && { passkey }), ...(passkeyMeetsStepUp && { passkeyMeetsStepUp }) };
}

/** Whether a vote that meets the conditions `met` always meets `other` too. */
export function impliesConditions(met: VoteConditions, other: VoteConditions): boolean {
  const merged = stricterVoteConditions(met, other);
  return (
    minAssurance(merged) === minAssurance(met) && hasSameConditions(withoutAssurance(merged), withoutAssurance(met))
  );
}

function withoutAssurance({ assurance: _, ...others }: VoteConditions): VoteConditions {
  return others;
}

/** Returns the conditions that concern only a rule's own votes. */
export function pickStepUpConditions(conditions: VoteConditions): VoteConditions {
  const { assurance, stepUp, passkey, passkeyMeetsStepUp } = conditions;
  return {
    ...(assurance === "linked-step-up" ? { assurance } : {}),
    ...(stepUp === undefined ? {} : { stepUp }),
    ...(passkey && { passkey }),
    ...(passkeyMeetsStepUp && { passkeyMeetsStepUp }),
  };
}

/** Returns the conditions that concern every vote of the request: the assurance and the hours. */
export function pickSharedConditions({ assurance, hours }: VoteConditions): VoteConditions {
  return {
    ...(assurance === undefined ? {} : { assurance: assurance === "linked-step-up" ? "linked" : assurance }),
    ...(hours === undefined ? {} : { hours }),
  };
}

function higherAssurance(a: Assurance | undefined, b: Assurance | undefined): Assurance | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return isAtLeast(a, b) ? a : b;
}

/** Disjoint `acr` lists can't be met. They are marked impossible, since an empty list would require nothing. */
function stricterStepUp(a: StepUp | undefined, b: StepUp | undefined): StepUp | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const shared = a.acr.filter((acr) => b.acr.includes(acr));
  const acr = a.acr.length === 0 ? b.acr : b.acr.length === 0 ? a.acr : shared;
  const isImpossible =
    a.impossible === true || b.impossible === true || (a.acr.length > 0 && b.acr.length > 0 && shared.length === 0);
  return {
    maxAgeMs: Math.min(a.maxAgeMs, b.maxAgeMs),
    acr,
    amr: union(a.amr, b.amr),
    ...(isImpossible ? { impossible: true } : {}),
  };
}

/** Drops duplicates. */
export function union<T extends string | ApproverHours>(a: readonly T[], b: readonly T[]): readonly T[] {
  return distinctBy([...a, ...b], (item) => JSON.stringify(item));
}
