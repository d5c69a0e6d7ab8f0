// Applies a host's rules about branch names and commit messages. GitHub and GitLab write them in RE2.

import type { CommitPreview, Obstacle } from "../../../core/ports/git.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { blocked, unknownRule } from "./obstacles.ts";

export interface TextRule {
  readonly of: "ownBranch" | "message";
  readonly operator: string;
  readonly pattern: string;
  readonly isNegated: boolean;
}

const subjects = {
  ownBranch: { name: "a branch's name", setting: "branchTemplate" },
  message: { name: "a commit's message", setting: "titleTemplate" },
};

const verbs: Readonly<Record<string, string>> = {
  starts_with: "start with",
  ends_with: "end with",
  contains: "contain",
};

export async function checkText(rule: TextRule, preview: CommitPreview | undefined): Promise<readonly Obstacle[]> {
  const text = preview?.[rule.of];
  if (text === undefined) return [];
  const { name, setting } = subjects[rule.of];
  const demand = `must ${rule.isNegated ? "not " : ""}${verbs[rule.operator] ?? "match"} “${oneLine(rule.pattern, 120)}”`;
  const isMatch = await matches(rule, text);
  if (isMatch === null) return [unknownRule(`the bot can't apply the rule that ${name} ${demand}`)];
  if (isMatch !== rule.isNegated) return [];
  const orReason = rule.of === "message" ? " The message also has your reason." : "";
  return [blocked(`${name} ${demand}`, `The admin of the bot sets \`${setting}\` for the repository.${orReason}`)];
}

/** Returns null for an operator or a pattern that the bot does not understand. */
export async function matches(rule: Pick<TextRule, "operator" | "pattern">, text: string): Promise<boolean | null> {
  const { operator, pattern } = rule;
  if (operator === "starts_with") return text.startsWith(pattern);
  if (operator === "ends_with") return text.trimEnd().endsWith(pattern);
  if (operator === "contains") return text.includes(pattern);
  if (operator !== "regex") return null;
  const { RE2JS } = await import("re2js");
  try {
    return RE2JS.compile(pattern).matcher(text).find();
  } catch {
    return null;
  }
}
