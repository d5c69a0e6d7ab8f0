// The schema of the rules of GitHub's rulesets, whose parameters depend on their type. Source: docs.github.com/rest/repos/rules.

import type { Parsed, Zod } from "../system/answer-schema.ts";

const teamReview = (z: Zod) => z.object({ minimum_approvals: z.number(), file_patterns: z.array(z.string()) });
export type TeamReview = Parsed<typeof teamReview>;

/** Older servers lack the two lists. */
const review = (z: Zod) =>
  z.object({
    required_approving_review_count: z.number(),
    require_code_owner_review: z.boolean(),
    require_last_push_approval: z.boolean(),
    required_reviewers: z.optional(z.array(teamReview(z))),
    allowed_merge_methods: z.optional(z.array(z.string())),
  });
export type Review = Parsed<typeof review>;

const pattern = (z: Zod) => z.object({ operator: z.string(), pattern: z.string(), negate: z.optional(z.boolean()) });
export type Pattern = Parsed<typeof pattern>;

const requiredChecks = (z: Zod) => z.object({ required_status_checks: z.array(z.object({ context: z.string() })) });

/** A rule's `kind` is its `type` if the bot reads its parameters, and else `other`. GitHub adds types at any time. */
function rule(z: Zod) {
  const common = { type: z.string(), ruleset_id: z.optional(z.id()) };
  const ofKind = <const Kind extends string, Parameters extends ReturnType<Zod["object"]>>(
    kind: Kind,
    parameters: Parameters,
  ) => z.object({ ...common, kind: z.literal(kind), parameters });

  const known = [
    // Without their parameters, the first counts as requiring a review, and GitHub's `mergeable_state` enforces the second.
    z.object({ ...common, kind: z.literal("pull_request"), parameters: z.optional(review(z)) }),
    z.object({ ...common, kind: z.literal("required_status_checks"), parameters: z.optional(requiredChecks(z)) }),
    ofKind("commit_message_pattern", pattern(z)),
    ofKind("branch_name_pattern", pattern(z)),
    ofKind("file_path_restriction", z.object({ restricted_file_paths: z.array(z.string()) })),
    ofKind("file_extension_restriction", z.object({ restricted_file_extensions: z.array(z.string()) })),
    ofKind("max_file_path_length", z.object({ max_file_path_length: z.number() })),
  ] as const;
  const isKnown = (type: string) => known.some(({ shape }) => shape.kind.safeParse(type).success);

  const withKind = z.pipe(
    z.object({ ...common, parameters: z.optional(z.unknown()) }),
    z.transform((given): unknown => ({ ...given, kind: isKnown(given.type) ? given.type : "other" })),
  );
  return z.pipe(withKind, z.discriminatedUnion("kind", [...known, z.object({ ...common, kind: z.literal("other") })]));
}
export type Rule = Parsed<typeof rule>;

export const ruleList = (z: Zod) => z.array(rule(z));
