// Checks whether a person may cast a vote now, and if not, says what they must do first.
// Sign-in, hours and stages restrict only approvals, because stopping a change is the safe side.
import type { GroupName, HumanId } from "../../core/ids.ts";
import type { Requirement } from "../../core/policy/policy.ts";
import type { Request, Vote } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { signInAgainHint } from "../../core/sign-in-again.ts";
import { formatDurationInOneUnit } from "../../core/time/duration.ts";
import type { Eligibility, LifecycleContext } from "../lifecycle/events.ts";
import { meetsAssurance } from "./assurance.ts";
import { approvingVoters, mayDeny } from "./counting-votes.ts";
import { formatMissingApprovals } from "./format-need.ts";
import { formatNextOpening } from "./format-opening.ts";
import { formatApproverHours, isOpenAt } from "./hours.ts";
import { ownRequestReason } from "./own-request.ts";
import { isNamedByNeed, openPart, solveNeed } from "./quorum.ts";
import { listVoteModes, type VoteMode } from "./vote-conditions.ts";
import { approvingGroups, type Rights, votingRights } from "./voting-rights.ts";

export interface Ballot {
  readonly human: HumanId;
  readonly choice: Vote["choice"];
  /** The action, if it is not a vote but needs the same right: "shorten". */
  readonly action?: string;
}

type Facts = Pick<LifecycleContext, "now" | "eligibilities">;

/** Returns null if the person may cast this vote. Its sign-in or passkey is checked last, by `checkApprovalProof`. */
export function checkVote(request: Request, ballot: Ballot, { now, eligibilities }: Facts): Refusal | null {
  const { requirement } = request;
  const { human, choice, action = choice } = ballot;
  const eligibility = eligibilities.get(human);
  const prefix = `You can't ${action} ${request.id}`;
  const needed = `Still needed: ${request.says}.`;
  const ownReason = ownRequestReason(request, human, eligibility?.alsoKnownAs);
  if (ownReason !== null)
    return refuse(
      "own-request",
      `${prefix}: ${ownReason}.`,
      choice === "deny" ? `To take it back: \`/ops cancel ${request.id}\`` : needed,
    );
  if (eligibility?.active !== true)
    return refuse("not-a-member", `${prefix}: only full members of this workspace can vote.`, needed);
  if (requirement === null)
    return refuse("request-over", `${request.id} needs no approvals.`, `To stop it: \`/ops cancel ${request.id}\``);
  const rights = votingRights(request, human, eligibility);
  if (choice === "deny" && mayDeny(requirement, rights.all)) return null;
  if (!isNamedByNeed(requirement.need, rights.all))
    return refuse("not-eligible", `${prefix}: ${formatOwnGroups(rights.all)}.`, needed);
  const modes = listVoteModes(requirement).filter(({ asked }) => isNamedByNeed(asked.need, rights.all));
  const refusals = modes.map((way) => {
    const vote = { request, requirement: way.asked, now };
    const voter = { eligibility, rights: votingRights({ ...request, requirement: way.asked }, human, eligibility) };
    return checkAssurance(vote, voter) ?? checkStage(vote, { ...voter, way, eligibilities }) ?? checkHours(vote);
  });
  return refusals.includes(null) ? null : (refusals[0] ?? null);
}

function formatOwnGroups(groups: readonly GroupName[]): string {
  if (groups.length === 0) return "you are in no group of the policy";
  return `it needs a group that you are not in (yours: ${groups.join(", ")})`;
}

interface VoteContext {
  readonly request: Request;
  readonly requirement: Requirement;
  readonly now: number;
}

/** Groups known only from Slack do not count where sign-in is required. Expired groups count for no approval. */
function checkAssurance(
  { request, requirement, now }: VoteContext,
  { eligibility, rights }: { readonly eligibility: Eligibility; readonly rights: Rights },
): Refusal | null {
  const prefix = `You can't approve ${request.id} yet`;
  const hint = "Sign in, then open the card again: `/ops login`";
  if (!meetsAssurance(requirement, eligibility.assurance))
    return refuse("not-linked", `${prefix}: you are not signed in with your company account.`, hint);
  if (isNamedByNeed(requirement.need, approvingGroups(rights))) return null;
  const formatNeededGroups = (groups: readonly GroupName[] = []) =>
    groups.filter((group) => isNamedByNeed(requirement.need, [group])).join(" and ");
  const unverified = formatNeededGroups(eligibility.weakGroups);
  const lapsed = formatNeededGroups([...(eligibility.lapsedGroups ?? []), ...(eligibility.unconfirmedGroups ?? [])]);
  if (lapsed !== "")
    return refuse(
      "groups-too-old",
      `${prefix}: your membership in ${lapsed} expired. You signed in ${formatDurationInOneUnit(now - (eligibility.heardAt ?? 0))} ago.`,
      `${signInAgainHint}. Then open the card again.`,
    );
  if (unverified === "")
    return refuse(
      "not-linked",
      `${prefix}: the person whom you stand in for is not signed in.`,
      "Ask them to type `/ops login`, or ask another approver.",
    );
  return refuse(
    "not-linked",
    `${prefix}: only Slack's user groups say that you are in ${unverified}, and this needs your company account.`,
    "If the identity provider has you in that group now, sign in again: `/ops login`. Otherwise ask another approver.",
  );
}

interface VoterContext {
  readonly rights: Rights;
  readonly way: VoteMode;
  readonly eligibilities: Facts["eligibilities"];
}

function checkStage(
  { request, requirement }: VoteContext,
  { rights, way, eligibilities }: VoterContext,
): Refusal | null {
  const approvers = approvingVoters(request, eligibilities);
  const open = openPart(request.requirement?.need ?? requirement.need, approvers);
  if (isNamedByNeed(way.only(open), approvingGroups(rights))) return null;
  return refuse(
    "earlier-stage-first",
    `You can't approve ${request.id} yet: it first needs ${formatMissingApprovals(solveNeed(open, approvers).missing)}.`,
    "The card's thread tells you when it is your turn. You can deny it now.",
  );
}

function checkHours({ request, requirement: { hours = [] }, now }: VoteContext): Refusal | null {
  if (isOpenAt(hours, now)) return null;
  return refuse(
    "outside-hours",
    `You can't approve ${request.id} now. Approvals count ${formatApproverHours(hours)}; next from ${formatNextOpening(hours, now)}.`,
    "Open the card again then. You can deny it at any time.",
  );
}
