// Builds a card's status line: which approvals are missing, who of the approvers is on call, and who else can.

import type { OnCallByGroup } from "../../approvals/lifecycle/approvers-to-notify.ts";
import { unreadableRequestRefusal } from "../../approvals/lifecycle/unreadable.ts";
import { alternativeApproversText, findEligibleApprovers } from "../../approvals/quorum/eligible.ts";
import { formatWhoCanApprove } from "../../approvals/quorum/format-approvers.ts";
import { needGroups } from "../../approvals/quorum/quorum.ts";
import type { GroupName } from "../../core/ids.ts";
import type { ApprovalStatus } from "../../core/ports/requests.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { listCandidates } from "../decide/eligibility.ts";
import type { Deps } from "../deps.ts";

/** "1 approval from payments-leads (Chloe is on call; Ben or Ana can too)"; without names where the directory is unreachable. */
export async function cardStatus(
  deps: Pick<Deps, "people" | "policy" | "onCall" | "clock">,
  request: Request,
): Promise<ApprovalStatus> {
  const { requirement } = request;
  const plain = { missing: request.says, eligible: [], because: "" };
  if (request.isUnreadable === true) return { ...plain, missing: unreadableRequestRefusal(request).message };
  if (requirement === null) return { ...plain, missing: "" };
  const candidates = await listCandidates(deps.people, request, requirement);
  if (isRefusal(candidates)) return plain;
  const { eligible, easiest, message, needed, isAnybody, unsure } = findEligibleApprovers(request, candidates);
  // If anybody can approve, the card lists no names.
  if (isAnybody) return { ...plain, missing: message };
  const shifts = await onCallByGroup(deps, request);
  const onShift = new Set([...shifts.values()].flatMap((users) => [...(users ?? [])]));
  const later = unsure === 0 ? "" : `; ${unsure} more once they sign in`;
  const others = eligible.length - easiest.length;
  const instead = others === 0 ? "" : `; ${others} more ${alternativeApproversText}`;
  return { missing: `${needed} (${formatWhoCanApprove(easiest, onShift)}${instead}${later})`, eligible, because: "" };
}

/** Looks up who is on call in each required group that has a schedule. */
export async function onCallByGroup(
  deps: Pick<Deps, "policy" | "onCall" | "clock">,
  request: Pick<Request, "requirement">,
): Promise<OnCallByGroup> {
  const names = request.requirement === null ? [] : needGroups(request.requirement.need);
  const shifts = new Map<GroupName, ReadonlySet<string> | null>();
  for (const group of deps.policy().groups) {
    if (group.onCall === undefined || !names.includes(group.name)) continue;
    const found = await deps.onCall.onShift(group.onCall, deps.clock.now());
    const users = isRefusal(found) ? null : found.now.flatMap(({ userId }) => (userId === null ? [] : [userId]));
    shifts.set(group.name, users === null ? null : new Set(users));
  }
  return shifts;
}
