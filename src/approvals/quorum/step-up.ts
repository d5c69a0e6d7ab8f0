// Decides whether an approval needs a fresh sign-in: only if a rule that requires one needs this vote.
import type { HumanId } from "../../core/ids.ts";
import type { Requirement, StepUp } from "../../core/policy/policy.ts";
import type { Request, StepUpProof, Vote } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { formatDurationInOneUnit } from "../../core/time/duration.ts";
import type { Eligibility } from "../lifecycle/events.ts";
import { stricterVoteConditions } from "../policy/stricter-vote-conditions.ts";
import { meetsStepUp, voteMeetsAssurance } from "./assurance.ts";
import { approvingVoters } from "./counting-votes.ts";
import { canHelp, isNamedByNeed, openPart } from "./quorum.ts";
import { listVoteModes, type VoteMode } from "./vote-conditions.ts";
import { canonicalHumanId, fillableSlots, votingRights } from "./voting-rights.ts";

type Eligibilities = ReadonlyMap<HumanId, Eligibility>;
type Cast = Pick<Vote, "human" | "assurance" | "stepUp" | "at">;

/** The last check of an approval. A denial needs no sign-in. */
export function checkFreshSignIn(
  request: Request,
  vote: Cast & Pick<Vote, "choice">,
  eligibilities: Eligibilities,
): Refusal | null {
  if (vote.choice === "deny") return null;
  const { lacking: modes, counts } = stepUpOptions(request, vote, eligibilities);
  // Signing in again would prove no more. If the vote counts for other rules, it is accepted for those.
  const [lacking] = counts && modes.every(({ asked }) => isFreshFor(asked, vote)) ? [] : modes;
  if (lacking === undefined) return null;
  const why = vote.stepUp === undefined ? "has none" : formatProofProblem(lacking.asked, vote.stepUp, vote.at);
  return refuse(
    "step-up-required",
    `Each approval of ${request.id} needs its own fresh sign-in, and yours ${why}.`,
    "Approve it again on its card, and sign in when you are asked to.",
  );
}

/**
 * What this voter's sign-in must prove; null if no rule requires one. Asks for all demands of their rules at once, and
 * for the first of any that exclude each other. A sign-in that meets only some rules counts for those.
 */
export function requiredStepUp(request: Request, vote: Cast, eligibilities: Eligibilities): StepUp | null {
  const { lacking, counts } = stepUpOptions(request, vote, eligibilities);
  const stepUps = lacking.flatMap((mode) => mode.asked.stepUp ?? []);
  const all = stepUps.reduce<StepUp | null>((before, stepUp) => {
    const merged = before === null ? stepUp : stricterVoteConditions({ stepUp: before }, { stepUp }).stepUp;
    return merged === undefined || (before !== null && merged.impossible === true) ? before : merged;
  }, null);
  if (all === null) return null;
  const otherwise = counts ? [{ maxAgeMs: all.maxAgeMs, acr: [], amr: [] }] : stepUps.length > 1 ? stepUps : [];
  return otherwise.length === 0 ? all : { ...all, otherwise };
}

interface StepUpOptions {
  /** The vote modes that need this vote, but in which it lacks the required sign-in. */
  readonly lacking: readonly VoteMode[];
  /** Whether some mode needs the vote and accepts it. */
  readonly counts: boolean;
}

function stepUpOptions(request: Request, vote: Cast, eligibilities: Eligibilities): StepUpOptions {
  const { requirement } = request;
  const eligibility = eligibilities.get(vote.human);
  if (requirement === null || eligibility === undefined) return { lacking: [], counts: false };
  const { all } = votingRights(request, vote.human, eligibility);
  const modes = listVoteModes(requirement).filter(({ asked }) => isNamedByNeed(asked.need, all));
  const lacking = modes.filter(({ asked }) => !voteMeetsAssurance(asked, vote));
  if (lacking.length === modes.length) return { lacking, counts: false };
  const self = canonicalHumanId(vote.human, eligibility.alsoKnownAs);
  const others = approvingVoters(request, eligibilities).filter(({ human }) => human !== self);
  const open = openPart(requirement.need, others);
  const helps = (mode: VoteMode): boolean =>
    canHelp(open, others, fillableSlots({ ...request, requirement }, { human: vote.human, eligibility, ways: [mode] }));
  return { lacking: lacking.filter(helps), counts: modes.some((mode) => !lacking.includes(mode) && helps(mode)) };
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
