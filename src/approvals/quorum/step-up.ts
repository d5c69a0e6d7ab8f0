// Decides whether an approval needs a fresh sign-in or a passkey: only if a rule that requires one needs this vote.

import type { HumanId } from "../../core/ids.ts";
import type { Requirement, StepUp } from "../../core/policy/policy.ts";
import type { Request, StepUpProof, Vote } from "../../core/records/request.ts";
import type { ProofDemands } from "../../core/records/web.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { formatDurationInOneUnit } from "../../core/time/duration.ts";
import type { Eligibility } from "../lifecycle/events.ts";
import { stricterVoteConditions } from "../policy/stricter-vote-conditions.ts";
import { meetsStepUp, voteMeetsAssurance } from "./assurance.ts";
import { approvingVoters } from "./counting-votes.ts";
import { insistsOnSignIn, modesOpenTo } from "./passkeys.ts";
import { canHelp, isNamedByNeed, openPart } from "./quorum.ts";
import { listVoteModes, type VoteMode } from "./vote-conditions.ts";
import { canonicalHumanId, fillableSlots, votingRights } from "./voting-rights.ts";

type Eligibilities = ReadonlyMap<HumanId, Eligibility>;
type Cast = Pick<Vote, "human" | "assurance" | "stepUp" | "passkey" | "at"> & Pick<Eligibility, "lacksPasskey">;

/** The last check of an approval. A denial needs no proof. */
export function checkApprovalProof(
  request: Request,
  vote: Cast & Pick<Vote, "choice">,
  eligibilities: Eligibilities,
): Refusal | null {
  if (vote.choice === "deny") return null;
  const { lacking: modes, counts, isProofUsed } = stepUpOptions(request, vote, eligibilities);
  // A vote has one proof, and signing in again would prove no more. If it counts for other rules, it is accepted for those.
  const isSettled = ({ asked }: VoteMode): boolean =>
    asked.passkey === true || vote.passkey !== undefined ? isProofUsed : counts && isFreshFor(asked, vote);
  if (modes.every(isSettled)) return null;

  const lacking = modes.find((mode) => isMetBySignIn(mode) && !isSettled(mode));
  if (lacking === undefined)
    return refuse(
      "passkey-required",
      `Your approval of ${request.id} must be signed with a passkey.`,
      "Approve it on the web page.",
    );
  const why = vote.stepUp === undefined ? "has none" : formatProofProblem(lacking.asked, vote.stepUp, vote.at);
  return refuse(
    "step-up-required",
    `Each approval of ${request.id} needs its own fresh sign-in, and yours ${why}.`,
    "Approve it again on its card, and sign in when you are asked to.",
  );
}

/** The proofs that count for a rule that needs one of this voter. Empty if no rule does. */
export function countingProofs(request: Request, vote: Cast, eligibilities: Eligibilities): ProofDemands["ways"] {
  const { lacking } = stepUpOptions(request, vote, eligibilities);
  return [
    ...(lacking.some(({ asked }) => !insistsOnSignIn(asked)) ? (["passkey"] as const) : []),
    ...(lacking.some(isMetBySignIn) ? (["sign-in"] as const) : []),
  ];
}

const isMetBySignIn = ({ asked }: VoteMode): boolean => asked.passkey !== true;

/**
 * What this voter's sign-in must prove; null if no rule requires one. Asks for all demands of their rules at once, and
 * for the first of any that exclude each other. A sign-in that meets only some rules counts for those.
 */
export function requiredStepUp(request: Request, vote: Cast, eligibilities: Eligibilities): StepUp | null {
  const { lacking, counts } = stepUpOptions(request, vote, eligibilities);
  const stepUps = lacking.filter(isMetBySignIn).flatMap((mode) => mode.asked.stepUp ?? []);
  const all = stepUps.reduce<StepUp | null>((before, stepUp) => {
    const merged = before === null ? stepUp : stricterVoteConditions({ stepUp: before }, { stepUp }).stepUp;
    return merged === undefined || (before !== null && merged.impossible === true) ? before : merged;
  }, null);
  if (all === null) return null;
  const otherwise = counts ? [{ maxAgeMs: all.maxAgeMs, acr: [], amr: [] }] : stepUps.length > 1 ? stepUps : [];
  return otherwise.length === 0 ? all : { ...all, otherwise };
}

interface StepUpOptions {
  /** The vote modes that need this vote, but in which it lacks the required sign-in or passkey. */
  readonly lacking: readonly VoteMode[];
  /** Whether some mode needs the vote and accepts it. */
  readonly counts: boolean;
  /** Whether such a mode would not accept it without its sign-in or passkey. */
  readonly isProofUsed: boolean;
}

function stepUpOptions(request: Request, vote: Cast, eligibilities: Eligibilities): StepUpOptions {
  const { requirement } = request;
  const eligibility = eligibilities.get(vote.human);
  if (requirement === null || eligibility === undefined) return { lacking: [], counts: false, isProofUsed: false };
  const { all } = votingRights(request, vote.human, eligibility);
  const named = listVoteModes(requirement).filter(({ asked }) => isNamedByNeed(asked.need, all));
  // Somebody without a passkey can still approve for the rules that demand none.
  const modes = named.some(isMetBySignIn) ? modesOpenTo(vote, named) : named;
  const lacking = modes.filter(({ asked }) => !voteMeetsAssurance(asked, vote));
  if (lacking.length === modes.length) return { lacking, counts: false, isProofUsed: false };
  const self = canonicalHumanId(vote.human, eligibility.alsoKnownAs);
  const others = approvingVoters(request, eligibilities).filter(({ human }) => human !== self);
  const open = openPart(requirement.need, others);
  const helps = (mode: VoteMode): boolean =>
    canHelp(open, others, fillableSlots({ ...request, requirement }, { human: vote.human, eligibility, ways: [mode] }));

  const accepting = modes.filter((mode) => !lacking.includes(mode) && helps(mode));
  const { stepUp, passkey, ...unproven } = vote;
  return {
    lacking: lacking.filter(helps),
    counts: accepting.length > 0,
    isProofUsed: accepting.some(({ asked }) => !voteMeetsAssurance(asked, unproven)),
  };
}

/** Whether the sign-in is recent enough, whatever else it lacks. */
function isFreshFor({ stepUp }: Requirement, { stepUp: proof, at }: Cast): boolean {
  return stepUp !== undefined && meetsStepUp({ maxAgeMs: stepUp.maxAgeMs, acr: [], amr: [] }, proof, at);
}

function formatProofProblem({ stepUp }: Requirement, proof: StepUpProof, at: number): string {
  if (stepUp === undefined) return "is not linked to your company account";
  if (stepUp.impossible === true) return "can't be enough: its rules ask for sign-ins that exclude each other";
  const ageMs = at - proof.at;
  if (ageMs > stepUp.maxAgeMs)
    return `is ${formatDurationInOneUnit(ageMs)} old (at most ${formatDurationInOneUnit(stepUp.maxAgeMs)})`;
  if (ageMs < 0) return "is from the future: the clocks of the bot and the sign-in differ";
  if (stepUp.acr.length > 0 && (proof.acr === null || !stepUp.acr.includes(proof.acr)))
    return `has acr ${proof.acr ?? "none"} instead of ${stepUp.acr.join(" or ")}`;
  return `has amr ${proof.amr.join(", ") || "none"} instead of ${stepUp.amr.join(" and ")}`;
}
