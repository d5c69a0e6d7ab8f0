// Reads what protects a branch on GitLab, and the bot's role in the project.

import { matchesGlob } from "../system/git/answers.ts";
import { Calls, type Connection } from "../system/git/calls.ts";
import * as schemas from "./schemas.ts";

export const accessLevel = { developer: 30, maintainer: 40 } as const;
export const branchPath = (branch: string): string => `/repository/branches/${encodeURIComponent(branch)}`;

/** 0 if GitLab does not say, as for an admin or through a group that the project is shared with. */
export const botAccessLevel = ({ permissions }: schemas.Project): number =>
  highestLevel([permissions.project_access, permissions.group_access]);

const highestLevel = (memberships: readonly ({ readonly access_level: number } | null)[]): number =>
  Math.max(0, ...memberships.flatMap((membership) => membership?.access_level ?? []));

interface Bot {
  /** null if the token may not read its user. */
  readonly id: number | null;
  /** As `botAccessLevel`. */
  readonly level: number;
}

/** The list of all members also has the roles that come through an invited group. */
export async function readBot(connection: Connection, calls: Calls, project: schemas.Project): Promise<Bot> {
  const user = await new Calls(connection, "/api/v4").findIfAllowed(schemas.user, "/user");
  if (user === null) return { id: null, level: botAccessLevel(project) };

  const member = await calls.findIfAllowed(schemas.member, `/members/all/${user.id}`);
  return { id: user.id, level: Math.max(botAccessLevel(project), highestLevel([member])) };
}

/** Anyone who may push to a protected branch skips its pipelines and approvals. */
export async function needsMergeRequest(calls: Calls, branch: string): Promise<boolean> {
  const found = await calls.find(schemas.branch, branchPath(branch));
  if (found === null || !found.protected) return false;
  if (found.can_push !== true) return true;
  if ((await calls.read(schemas.project, "")).only_allow_merge_if_pipeline_succeeds === true) return true;
  const { needsOwners, approvalRules } = await readBranchRules(calls, branch, found);
  return needsOwners || approvalRules.length > 0;
}

export interface BranchRules {
  readonly protections: readonly schemas.ProtectedBranch[];
  readonly needsOwners: boolean;
  readonly approvalRules: readonly schemas.ApprovalRule[];
}

export async function readBranchRules(calls: Calls, name: string, branch: schemas.Branch): Promise<BranchRules> {
  const covers = (pattern: { readonly name: string }) => matchesGlob(pattern.name, name);
  const protections = (await calls.all(schemas.protectedBranches, "/protected_branches")).filter(covers);
  const needsOwners = protections.some((rule) => rule.code_owner_approval_required === true);

  // The free edition has no approval rules.
  const allRules = (await calls.find(schemas.approvalRules, "/approval_rules", { per_page: "100" })) ?? [];
  const approvalRules = allRules.filter((rule) => {
    if (rule.approvals_required === 0) return false;
    if (rule.applies_to_all_protected_branches === true) return branch.protected;
    const branches = rule.protected_branches ?? [];
    return branches.length === 0 || branches.some(covers);
  });
  return { protections, needsOwners, approvalRules };
}

/** Only Premium has push rules, and it may show them only to maintainers. */
export const readPushRule = (calls: Calls): Promise<schemas.PushRule | null> =>
  calls.findIfAllowed(schemas.pushRule, "/push_rule");
