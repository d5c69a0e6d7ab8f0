// Reads what protects a branch on GitHub: its rulesets, and a classic protection rule.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { type Calls, encodePath } from "../system/git/calls.ts";

export interface Protection {
  readonly needsPullRequest: boolean;
  readonly checks: readonly string[];
  readonly hasMergeQueue: boolean;
  /** What a merge needs besides its checks. */
  readonly mergeObstacle: string | null;
  /** The merge methods that the rules allow, in order of preference. */
  readonly methods: readonly string[];
}

/** The rules that an ordinary commit on top of the branch can't break. Any other rule makes the bot open a pull request. */
const harmlessRules = ["creation", "deletion", "non_fast_forward", "required_linear_history"];

/** Rulesets are listed whether or not the caller may bypass them. A classic rule's details need admin rights. */
export async function readProtection(calls: Calls, branch: string): Promise<Protection> {
  const found = await calls.find(`/branches/${encodePath(branch)}`);
  // On a GitHub plan without branch protection, asking for the rules gives a 403.
  const isProtected = found !== null && at(found, "protected") !== false;
  const rules = isProtected ? await calls.all(`/rules/branches/${encodePath(branch)}`) : [];
  const isClassic = isProtected && (at(found, "protection", "enabled") !== false || rules.length === 0);
  const types = rules.map((rule) => textAt(rule, "type"));
  const required = rules.flatMap((rule) => listAt(rule, "parameters", "required_status_checks"));
  const limits = rules.map((rule) => listAt(rule, "parameters", "allowed_merge_methods"));
  // A classic rule may ask for a linear history.
  const methods = isClassic ? ["squash", "rebase", "merge"] : ["merge", "squash", "rebase"];
  return {
    needsPullRequest: isClassic || types.some((type) => !harmlessRules.includes(type)),
    checks: [
      ...listAt(found, "protection", "required_status_checks", "contexts").map((check) => textAt(check)),
      ...required.map((check) => textAt(check, "context")),
    ],
    hasMergeQueue: types.includes("merge_queue"),
    mergeObstacle:
      rules.map(findMergeObstacle).find((obstacle) => obstacle !== null) ??
      (isClassic
        ? "the branch has a classic protection rule, and only an admin can read whether it requires a review"
        : null),
    methods: methods
      .filter((method) => method !== "merge" || !types.includes("required_linear_history"))
      .filter((method) => limits.every((allowed) => allowed.length === 0 || allowed.includes(method))),
  };
}

function findMergeObstacle(rule: Json): string | null {
  const [type, parameters] = [textAt(rule, "type"), at(rule, "parameters")];
  if (type === "merge_queue") return "the branch has a merge queue";
  if (harmlessRules.includes(type) || type === "required_status_checks" || type === "workflows") return null;
  if (type !== "pull_request") return `the bot can't tell what the branch's rule “${oneLine(type, 60)}” requires`;
  const needsReview =
    numberAt(parameters, 1, "required_approving_review_count") > 0 ||
    listAt(parameters, "required_reviewers").length > 0 ||
    ["require_code_owner_review", "require_last_push_approval"].some((key) => at(parameters, key) === true);
  return needsReview ? "the branch requires a review" : null;
}
