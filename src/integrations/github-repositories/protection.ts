// Reads what protects a branch on GitHub: its rulesets, and a classic protection rule.

import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { type Calls, encodePath } from "../system/git/calls.ts";
import type { Github } from "./graphql.ts";

export interface Protection {
  /** The rules of all rulesets. */
  readonly rules: readonly Json[];
  readonly checks: readonly string[];
  readonly hasMergeQueue: boolean;
  /** Says that GitHub has failed to tell whether there is a queue. A plain merge might pass it by. */
  readonly queueDoubt: string | null;
  /** The rules that ask for a review of some or all files. A classic one has the shape of a ruleset's here. */
  readonly reviewRules: readonly Json[];
  /** A classic rule that shows the bot no review may still require one. */
  readonly mayHideReview: boolean;
  readonly needsSignatures: boolean;
  readonly hasMessageRule: boolean;
  /** The merge methods that the rules allow, in order of preference. */
  readonly methods: readonly string[];
}

/** The rules that an ordinary commit on top of the branch can't break. Any other rule makes the bot open a pull request. */
export const harmlessRules = ["creation", "deletion", "non_fast_forward", "required_linear_history"];

/** `refUpdateRule` has only what binds the caller, so what it lacks may still be required. */
const classicQuery = `query ClassicRule($owner: String!, $name: String!, $branch: String!, $ref: String!) {
  repository(owner: $owner, name: $name) {
    mergeQueue(branch: $branch) { id }
    ref(qualifiedName: $ref) {
      refUpdateRule { requiredApprovingReviewCount requiresCodeOwnerReviews requiresSignatures }
    }
  }
}`;

/** Rulesets are listed whether or not the caller may bypass them. */
async function readRules(calls: Calls, branch: string) {
  const found = await calls.find(`/branches/${encodePath(branch)}`);
  // On a GitHub plan without branch protection, asking for the rules gives a 403.
  const isProtected = found !== null && at(found, "protected") !== false;
  const rules = isProtected ? await calls.all(`/rules/branches/${encodePath(branch)}`) : [];
  const isClassic = isProtected && (at(found, "protection", "enabled") !== false || rules.length === 0);
  return { found, rules, isClassic, types: rules.map((rule) => textAt(rule, "type")) };
}

export async function needsPullRequest(calls: Calls, branch: string): Promise<boolean> {
  const { isClassic, types } = await readRules(calls, branch);
  return isClassic || types.some((type) => !harmlessRules.includes(type));
}

export async function readProtection({ calls, graphql }: Github, branch: string): Promise<Protection> {
  const { found, rules, isClassic, types } = await readRules(calls, branch);
  const answer = isClassic ? await graphql.ask(classicQuery, { branch, ref: `refs/heads/${branch}` }) : null;
  const classic = answer?.repository;
  const hasMergeQueue = types.includes("merge_queue") || textAt(classic, "mergeQueue", "id") !== "";
  const failure = hasMergeQueue ? null : (answer?.failure("mergeQueue") ?? null);
  const classicRule = at(classic, "ref", "refUpdateRule");
  const classicReview = {
    type: "pull_request",
    parameters: {
      required_approving_review_count: numberAt(classicRule, 0, "requiredApprovingReviewCount"),
      require_code_owner_review: at(classicRule, "requiresCodeOwnerReviews") === true,
    },
  };
  const required = rules.flatMap((rule) => listAt(rule, "parameters", "required_status_checks"));
  const limits = rules.map((rule) => listAt(rule, "parameters", "allowed_merge_methods"));
  const needsSignatures = types.includes("required_signatures") || at(classicRule, "requiresSignatures") === true;
  const hasMessageRule = types.includes("commit_message_pattern");
  // A classic rule may ask for a linear history. A squash adds no message but the bot's.
  const methods = isClassic || hasMessageRule ? ["squash", "rebase", "merge"] : ["merge", "squash", "rebase"];
  return {
    rules,
    checks: [
      ...listAt(found, "protection", "required_status_checks", "contexts").map((check) => textAt(check)),
      ...required.map((check) => textAt(check, "context")),
    ],
    hasMergeQueue,
    queueDoubt: failure === null ? null : `GitHub does not say whether the branch has a merge queue (${failure})`,
    reviewRules: [...rules, classicReview].filter(asksForReview),
    mayHideReview: isClassic && !asksForReview(classicReview),
    needsSignatures,
    hasMessageRule,
    methods: methods
      .filter((method) => method !== "merge" || !types.includes("required_linear_history"))
      // GitHub can't sign the commits that it rebases.
      .filter((method) => method !== "rebase" || !needsSignatures)
      .filter((method) => limits.every((allowed) => allowed.length === 0 || allowed.includes(method))),
  };
}

function asksForReview(rule: Json): boolean {
  const parameters = at(rule, "parameters");
  return (
    at(rule, "type") === "pull_request" &&
    (numberAt(parameters, 1, "required_approving_review_count") > 0 ||
      listAt(parameters, "required_reviewers").length > 0 ||
      ["require_code_owner_review", "require_last_push_approval"].some((key) => at(parameters, key) === true))
  );
}

const methodSettings: Readonly<Record<string, string>> = {
  merge: "allow_merge_commit",
  squash: "allow_squash_merge",
  rebase: "allow_rebase_merge",
};

export const chooseMethod = ({ methods }: Protection, repository: Json): string | undefined =>
  methods.find((name) => at(repository, methodSettings[name] ?? "") !== false);
