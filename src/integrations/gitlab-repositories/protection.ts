// Reads what protects a branch on GitLab, and the bot's role in the project.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { matchesGlob } from "../system/git/answers.ts";
import type { Calls } from "../system/git/calls.ts";

export const [developer, maintainer] = [30, 40];
export const branchPath = (branch: string): string => `/repository/branches/${encodeURIComponent(branch)}`;

/** 0 if GitLab does not say, as for an admin or through a group that the project is shared with. */
export const botAccessLevel = (project: Json): number =>
  Math.max(
    ...["project_access", "group_access"].map((key) => numberAt(project, 0, "permissions", key, "access_level")),
  );

/** Anyone who may push to a protected branch skips its pipelines and approvals. */
export async function needsMergeRequest(calls: Calls, branch: string): Promise<boolean> {
  const found = await calls.find(branchPath(branch));
  if (at(found, "protected") !== true) return false;
  if (at(found, "can_push") !== true) return true;
  return at(await calls.read(""), "only_allow_merge_if_pipeline_succeeds") === true || needsReview(calls, branch);
}

export async function needsReview(calls: Calls, branch: string): Promise<boolean> {
  const protections = await calls.all("/protected_branches");
  const covers = (value: Json) => matchesGlob(textAt(value, "name"), branch);
  if (protections.some((rule) => covers(rule) && at(rule, "code_owner_approval_required") === true)) return true;
  // The free edition has no approval rules.
  const rules = listAt(await calls.find("/approval_rules", { per_page: "100" }));
  return rules.some((rule) => {
    const branches = listAt(rule, "protected_branches");
    return numberAt(rule, 0, "approvals_required") > 0 && (branches.length === 0 || branches.some(covers));
  });
}

/** Only Premium has push rules, and it may show them only to maintainers. */
export const readPushRule = (calls: Calls): Promise<Json | null> => calls.findIfAllowed("/push_rule");
