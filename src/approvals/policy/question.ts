// Builds every question to the policy: the bot's own, and those of `can-i`, `policy why` and test cases.
import type { PolicyRequester, Question } from "../../core/policy/policy.ts";

export interface QuestionInput extends Omit<Question, "beneficiary" | "reason"> {
  /** The person who gains access; null if nobody does. */
  readonly beneficiary: PolicyRequester | null;
  /** undefined if nobody has been asked for a reason yet. */
  readonly reason?: string | null | undefined;
}

export function toQuestion({ beneficiary, reason, ...input }: QuestionInput): Question {
  return {
    ...input,
    args: normalizeArgs(input.args),
    ...(beneficiary === null || isSamePerson(input.who, beneficiary) ? {} : { beneficiary }),
    risks: [...new Set(input.risks)],
    ...(reason === undefined ? {} : { reason }),
  };
}

/** The verb reads `--as TOKEN` as `--as token`, so expressions must see the same. */
function normalizeArgs(args: Question["args"]): Question["args"] {
  return args.as === undefined ? args : { ...args, as: args.as.toLowerCase() };
}

function isSamePerson(who: PolicyRequester, other: PolicyRequester): boolean {
  if (who.userId !== "" && who.userId === other.userId) return true;
  return who.subject !== undefined && who.subject !== null && who.subject === other.subject;
}
