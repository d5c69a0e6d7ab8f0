// Builds every question to the policy: the bot's own, and those of `can-i`, `policy why` and test cases.
import type { PolicyRequester, Question } from "../../core/policy/policy.ts";

export interface QuestionInput extends Omit<Question, "beneficiary" | "reason"> {
  /** Who gains access by it; null where it gives nobody any. */
  readonly beneficiary: PolicyRequester | null;
  /** undefined where nobody was asked for one yet. */
  readonly reason?: string | null | undefined;
}

export function toQuestion({ beneficiary, reason, ...asked }: QuestionInput): Question {
  return {
    ...asked,
    args: normalizeArgs(asked.args),
    ...(beneficiary === null || isSame(asked.who, beneficiary) ? {} : { beneficiary }),
    risks: [...new Set(asked.risks)],
    ...(reason === undefined ? {} : { reason }),
  };
}

/** The verb reads `--as TOKEN` as `--as token`, so expressions must see the same. */
function normalizeArgs(args: Question["args"]): Question["args"] {
  return args.as === undefined ? args : { ...args, as: args.as.toLowerCase() };
}

function isSame(who: PolicyRequester, other: PolicyRequester): boolean {
  if (who.userId !== "" && who.userId === other.userId) return true;
  return who.subject !== undefined && who.subject !== null && who.subject === other.subject;
}
