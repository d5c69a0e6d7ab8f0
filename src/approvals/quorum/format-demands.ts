// Says what a rule demands of each approval, for cards and vote forms.

import type { Requirement } from "../../core/policy/policy.ts";
import { formatDurationInOneUnit } from "../../core/time/duration.ts";
import { minAssurance } from "./assurance.ts";
import { formatApproverHours } from "./hours.ts";
import { needGroups } from "./quorum.ts";
import { listVoteModes, type VoteMode } from "./vote-conditions.ts";

/** Describes what an approval needs in addition to the group, for cards and forms. Empty if it needs nothing more. */
export function formatApprovalDemands(requirement: Requirement): readonly string[] {
  const ways = listVoteModes(requirement);
  const words = ways.flatMap(({ asked }) =>
    formatVoteConditions(asked, ways.length === 1 ? "Each approval" : whose(asked)),
  );
  return [...new Set([...words, ...formatHoursOfModes(ways)])];
}

/** "An approval for security" */
function whose({ need }: Requirement): string {
  const groups = needGroups(need);
  return groups.length === 0 ? "An approval" : `An approval for ${groups.join(" or ")}`;
}

function formatVoteConditions(asked: Requirement, each: string): readonly string[] {
  const { stepUp } = asked;
  const min = minAssurance(asked);
  const words: string[] = [];
  if (stepUp !== undefined)
    words.push(`${each} needs a fresh sign-in, at most ${formatDurationInOneUnit(stepUp.maxAgeMs)} old.`);
  else if (min === "linked-step-up") words.push(`${each} needs a fresh sign-in.`);
  else if (min === "linked") words.push("Only people who are signed in can approve (`/ops login`).");
  if (min === "linked" || min === "linked-step-up") words.push("Slack's user groups do not count for it.");
  return words;
}

function formatHoursOfModes(ways: readonly VoteMode[]): readonly string[] {
  return ways.flatMap(({ asked: { hours = [] } }) =>
    hours.length === 0 ? [] : [`Approvals count ${formatApproverHours(hours)}.`],
  );
}
