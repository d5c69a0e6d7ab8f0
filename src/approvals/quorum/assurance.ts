// Checks whether an approver's identity is verified well enough: linked account, verified groups, fresh sign-in.
// Approvers must sign in only where a rule says so. Otherwise a released policy whose approvers are a Slack user group
// could approve nothing, not even its own repair.
import type { GroupName } from "../../core/ids.ts";
import { type Assurance, assurances } from "../../core/person.ts";
import type { Requirement, StepUp } from "../../core/policy/policy.ts";
import type { StepUpProof, Vote } from "../../core/records/request.ts";
import type { Eligibility } from "../lifecycle/events.ts";

/** The IdP's clock may be this far ahead of ours. A sign-in dated further in the future proves nothing. */
const clockSkewMs = 30_000;

export type AssuranceDemands = Pick<Requirement, "assurance" | "stepUp" | "passkey" | "passkeyMeetsStepUp">;

export function isAtLeast(assurance: Assurance, min: Assurance): boolean {
  return assurances.indexOf(assurance) >= assurances.indexOf(min);
}

/** A step-up (a sign-in for each vote) needs a linked account, so it raises the minimum to `linked`. */
export function minAssurance({ assurance = "none", stepUp }: AssuranceDemands): Assurance {
  return stepUp !== undefined && !isAtLeast(assurance, "linked") ? "linked" : assurance;
}

export function requiresLinkedAccount(demands: AssuranceDemands): boolean {
  return isAtLeast(minAssurance(demands), "linked");
}

/** The groups that count for a person's approval. Restrictions, such as the person's denial, use all their groups. */
export function verifiedGroups(
  demands: AssuranceDemands,
  eligibility: Pick<Eligibility, "groups" | "weakGroups">,
): readonly GroupName[] {
  const { groups, weakGroups } = eligibility;
  return requiresLinkedAccount(demands) ? groups.filter((group) => !weakGroups.includes(group)) : groups;
}

/** Whether the person is linked as required. A fresh sign-in is checked only at the vote, not again at the start. */
export function meetsAssurance(demands: AssuranceDemands, assurance: Assurance): boolean {
  const min = minAssurance(demands);
  return isAtLeast(assurance, isAtLeast(min, "linked") ? "linked" : min);
}

/** Whether a vote was cast with the required assurance and proof. Votes older than account linking have none. */
export function voteMeetsAssurance(
  demands: AssuranceDemands,
  vote: Pick<Vote, "assurance" | "stepUp" | "passkey" | "at">,
): boolean {
  const { assurance = "none", stepUp: proof, at } = vote;
  const isSigned = vote.passkey !== undefined;
  if (demands.passkey === true && !isSigned) return false;
  if (demands.passkeyMeetsStepUp === true && isSigned) return meetsAssurance(demands, assurance);

  if (demands.stepUp !== undefined && !meetsStepUp(demands.stepUp, proof, at)) return false;
  const isFresh = proof !== undefined && isAtLeast(assurance, "linked");
  return isAtLeast(isFresh ? "linked-step-up" : assurance, minAssurance(demands));
}

/** Whether the sign-in met the step-up at the time of its vote. No sign-in meets an impossible step-up. */
export function meetsStepUp(stepUp: StepUp, proof: StepUpProof | undefined, at: number): boolean {
  return (
    meetsStepUpExactly(stepUp, proof, at) || (stepUp.otherwise ?? []).some((alt) => meetsStepUpExactly(alt, proof, at))
  );
}

function meetsStepUpExactly(stepUp: StepUp, proof: StepUpProof | undefined, at: number): boolean {
  if (proof === undefined || stepUp.impossible === true) return false;
  const ageMs = at - proof.at;
  if (!(ageMs <= stepUp.maxAgeMs && ageMs >= -clockSkewMs)) return false;
  if (stepUp.acr.length > 0 && (proof.acr === null || !stepUp.acr.includes(proof.acr))) return false;
  return stepUp.amr.every((method) => proof.amr.includes(method));
}
