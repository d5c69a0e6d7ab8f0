// Says what a rule demands of each approval, for cards and vote forms.

import type { Requirement } from "../../core/policy/policy.ts";
import { formatDurationInOneUnit } from "../../core/time/duration.ts";
import { requiresLinkedAccount } from "./assurance.ts";
import { formatApproverHours } from "./hours.ts";
import { demandsFreshSignIn, insistsOnSignIn } from "./passkeys.ts";
import { needGroups } from "./quorum.ts";
import { listVoteModes, type VoteMode } from "./vote-conditions.ts";

/** Describes what an approval needs in addition to the group, for cards and forms. Empty if it needs nothing more. */
export function formatApprovalDemands(requirement: Requirement): readonly string[] {
  const modes = listVoteModes(requirement);
  const lines = modes.flatMap(({ asked }) =>
    formatVoteConditions(asked, modes.length === 1 ? "Each approval" : approvalLabel(asked)),
  );
  return [...new Set([...lines, ...formatHoursOfModes(modes)])];
}

/** "An approval for security" */
function approvalLabel({ need }: Requirement): string {
  const groups = needGroups(need);
  return groups.length === 0 ? "An approval" : `An approval for ${groups.join(" or ")}`;
}

function formatVoteConditions(requirement: Requirement, label: string): readonly string[] {
  const { stepUp } = requirement;
  const lines: string[] = [];
  if (requirement.passkey === true) lines.push(`${label} needs a passkey, on the web page.`);

  const age = stepUp === undefined ? "" : `, at most ${formatDurationInOneUnit(stepUp.maxAgeMs)} old`;
  if (insistsOnSignIn(requirement)) lines.push(`${label} needs a fresh sign-in${age}.`);
  else if (demandsFreshSignIn(requirement) && requirement.passkey !== true)
    lines.push(`${label} needs a passkey, on the web page, or a fresh sign-in${age}.`);
  else if (requiresLinkedAccount(requirement)) lines.push("Only people who are signed in can approve (`/ops login`).");
  if (requiresLinkedAccount(requirement)) lines.push("Slack's user groups do not count for it.");
  return lines;
}

function formatHoursOfModes(modes: readonly VoteMode[]): readonly string[] {
  return modes.flatMap(({ asked: { hours = [] } }) =>
    hours.length === 0 ? [] : [`Approvals count ${formatApproverHours(hours)}.`],
  );
}
