// Reads what protects a branch on GitHub: its rulesets, and a classic protection rule.

import type { Parsed, Zod } from "../system/answer-schema.ts";
import { type Calls, encodePath } from "../system/git/calls.ts";
import type { Github } from "./graphql.ts";
import { type Review, type Rule, ruleList } from "./rule-schemas.ts";
import * as schemas from "./schemas.ts";

export interface ReviewRule {
  /** Absent for a classic rule. */
  readonly ruleset_id?: number | undefined;
  /** A rule without them counts as one that requires a review. */
  readonly parameters?: Review | undefined;
}

export interface Protection {
  /** The rules of all rulesets. */
  readonly rules: readonly Rule[];
  readonly checks: readonly string[];
  readonly hasMergeQueue: boolean;
  /** Says that GitHub has failed to tell whether there is a queue. A plain merge might pass it by. */
  readonly queueDoubt: string | null;
  /** The rules that ask for a review of some or all files. A classic one has the shape of a ruleset's here. */
  readonly reviewRules: readonly ReviewRule[];
  /** A classic rule that shows the bot no review may still require one. */
  readonly mayHideReview: boolean;
  readonly needsSignatures: boolean;
  readonly hasMessageRule: boolean;
  /** The merge methods that the rules allow, in order of preference. */
  readonly methods: readonly MergeMethod[];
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
const classicRule = (z: Zod) =>
  z.object({
    requiredApprovingReviewCount: z.nullable(z.number()),
    requiresCodeOwnerReviews: z.boolean(),
    requiresSignatures: z.boolean(),
  });
const classicAnswer = (z: Zod) =>
  z.object({
    mergeQueue: z.nullable(z.object({})),
    ref: z.nullable(z.object({ refUpdateRule: z.nullable(classicRule(z)) })),
  });

/** Rulesets are listed whether or not the caller may bypass them. */
async function readRules(calls: Calls, branch: string) {
  const found = await calls.find(schemas.branch, `/branches/${encodePath(branch)}`);
  // On a GitHub plan without branch protection, asking for the rules gives a 403.
  const isProtected = found?.protected === true;
  const rules = isProtected ? await calls.all(ruleList, `/rules/branches/${encodePath(branch)}`) : [];
  const isClassic = isProtected && (found.protection?.enabled !== false || rules.length === 0);
  return { found, rules, isClassic, types: rules.map((rule) => rule.type) };
}

export async function needsPullRequest(calls: Calls, branch: string): Promise<boolean> {
  const { isClassic, types } = await readRules(calls, branch);
  return isClassic || types.some((type) => !harmlessRules.includes(type));
}

export async function readProtection({ calls, graphql }: Github, branch: string): Promise<Protection> {
  const { found, rules, isClassic, types } = await readRules(calls, branch);
  const answer = isClassic
    ? await graphql.ask(classicAnswer, classicQuery, { branch, ref: `refs/heads/${branch}` })
    : null;
  const classic = answer?.repository;
  const hasMergeQueue = types.includes("merge_queue") || Boolean(classic?.mergeQueue);
  const failure = hasMergeQueue ? null : (answer?.failure("mergeQueue") ?? null);

  const shownRule = classic?.ref?.refUpdateRule;
  const classicReviews = shownRule ? [toReviewRule(shownRule)].filter(asksForReview) : [];
  const pullRules = rules.filter((rule) => rule.kind === "pull_request");
  const checkRules = rules.filter((rule) => rule.kind === "required_status_checks");
  const required = checkRules.flatMap((rule) => rule.parameters?.required_status_checks ?? []);
  const limits = pullRules.map((rule) => rule.parameters?.allowed_merge_methods ?? []);
  const needsSignatures = types.includes("required_signatures") || shownRule?.requiresSignatures === true;
  const hasMessageRule = types.includes("commit_message_pattern");
  // A classic rule may ask for a linear history. A squash adds no message but the bot's.
  const methods: readonly MergeMethod[] =
    isClassic || hasMessageRule ? ["squash", "rebase", "merge"] : ["merge", "squash", "rebase"];
  return {
    rules,
    checks: [...(found?.protection?.required_status_checks?.contexts ?? []), ...required.map((check) => check.context)],
    hasMergeQueue,
    queueDoubt: failure === null ? null : `GitHub does not say whether the branch has a merge queue (${failure})`,
    reviewRules: [...pullRules.filter(asksForReview), ...classicReviews],
    mayHideReview: isClassic && classicReviews.length === 0,
    needsSignatures,
    hasMessageRule,
    methods: methods
      .filter((method) => method !== "merge" || !types.includes("required_linear_history"))
      // GitHub can't sign the commits that it rebases.
      .filter((method) => method !== "rebase" || !needsSignatures)
      .filter((method) => limits.every((allowed) => allowed.length === 0 || allowed.includes(method))),
  };
}

/** The count is null if the rule asks for no reviews. */
function toReviewRule(rule: Parsed<typeof classicRule>): ReviewRule {
  const parameters = {
    required_approving_review_count: rule.requiredApprovingReviewCount ?? 0,
    require_code_owner_review: rule.requiresCodeOwnerReviews,
    require_last_push_approval: false,
  };
  return { parameters };
}

function asksForReview({ parameters }: ReviewRule): boolean {
  if (parameters === undefined) return true;
  const { required_approving_review_count: count, required_reviewers: teams = [] } = parameters;
  return count > 0 || teams.length > 0 || parameters.require_code_owner_review || parameters.require_last_push_approval;
}

const methodSettings = {
  merge: "allow_merge_commit",
  squash: "allow_squash_merge",
  rebase: "allow_rebase_merge",
} as const;
type MergeMethod = keyof typeof methodSettings;

export const chooseMethod = ({ methods }: Protection, repository: schemas.Repository): MergeMethod | undefined =>
  methods.find((name) => repository[methodSettings[name]] !== false);
