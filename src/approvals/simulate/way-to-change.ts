// Finds a policy that only the whole workspace could change. No such file is accepted, but a store may hold one.

import { hasDefaultApprovers } from "../../core/policy/approvers.ts";
import type { Policy } from "../../core/policy/policy.ts";
import { checkPolicyCanChange, placeholderMembers, type Settings } from "./who-could-act.ts";

/** A group from Slack or from the identity provider counts as large enough, since it can grow without a change of the policy. */
export function needsWorkspaceToChange(settings: Settings): boolean {
  const { policy } = settings;
  if (!policy.rules.some(hasDefaultApprovers)) return false;

  const members = new Map(
    policy.groups
      .filter(({ slackUserGroup }) => slackUserGroup !== null)
      .map(({ name, members: listed }) => [name, [...listed, ...placeholderMembers(settings, name)]]),
  );
  // Each hour of a week is tried, so any moment will do.
  const canChange = (tried: Policy): boolean =>
    checkPolicyCanChange({ ...settings, policy: tried }, members, 0) === null;
  return !canChange(policy) && canChange({ ...policy, workspaceApprovesChange: true });
}

/** Returns the stored policy as it is enforced. */
export function withWayToChange(settings: Settings): Policy {
  const { policy } = settings;
  return needsWorkspaceToChange(settings) ? { ...policy, workspaceApprovesChange: true } : policy;
}
