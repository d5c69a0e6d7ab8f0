// Reads what protects a branch on GitHub: its rulesets, and a classic protection rule.

import { at, listAt, textAt } from "../../core/json/json.ts";
import { type Calls, inPath } from "../system/git/calls.ts";

export interface Protection {
  readonly needsPullRequest: boolean;
  readonly checks: readonly string[];
  readonly hasMergeQueue: boolean;
  /** That the rules allow, by preference. */
  readonly methods: readonly string[];
}

/** The rules that an ordinary commit on top of the branch can't break. Any other sends the bot to a pull request. */
const harmless = ["creation", "deletion", "non_fast_forward", "required_linear_history"];

/** Rulesets are listed whether or not the caller may bypass them. A classic rule's details need admin rights. */
export async function protectionOf(calls: Calls, branch: string): Promise<Protection> {
  const found = await calls.find(`/branches/${inPath(branch)}`);
  // Plans without protection answer 403 when they are asked for rules.
  const isProtected = found !== null && at(found, "protected") !== false;
  const rules = isProtected ? await calls.all(`/rules/branches/${inPath(branch)}`) : [];
  const isClassic = isProtected && (at(found, "protection", "enabled") !== false || rules.length === 0);
  const types = rules.map((rule) => textAt(rule, "type"));
  const required = rules.flatMap((rule) => listAt(rule, "parameters", "required_status_checks"));
  const limits = rules.map((rule) => listAt(rule, "parameters", "allowed_merge_methods"));
  // A classic rule may ask for a linear history.
  const methods = isClassic ? ["squash", "rebase", "merge"] : ["merge", "squash", "rebase"];
  return {
    needsPullRequest: isClassic || types.some((type) => !harmless.includes(type)),
    checks: [
      ...listAt(found, "protection", "required_status_checks", "contexts").map((one) => textAt(one)),
      ...required.map((one) => textAt(one, "context")),
    ],
    hasMergeQueue: types.includes("merge_queue"),
    methods: methods
      .filter((method) => method !== "merge" || !types.includes("required_linear_history"))
      .filter((method) => limits.every((allowed) => allowed.length === 0 || allowed.includes(method))),
  };
}
