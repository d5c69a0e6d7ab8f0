// Checks that a reason is given and has the form that the policy requires.

import { RE2JS } from "re2js";
import type { ReasonRule } from "../../core/policy/match.ts";
import { execVerb } from "../../core/policy/pod-commands.ts";
import type { Invocation } from "../../core/records/plan.ts";
import { sqlVerb } from "../../core/records/sql.ts";
import { statementVerb } from "../../core/records/statement.ts";
import { type Refusal, refuse, withHint } from "../../core/refusal.ts";

/** Longer reasons are refused: Slack's input blocks hold 3,000 characters. */
const maxReasonLength = 3_000;

export type CompiledPattern =
  | { readonly kind: "pattern"; readonly isIn: (text: string) => boolean }
  | { readonly kind: "bad"; readonly message: string };

/** RE2: time grows linearly with the text, whatever the pattern. */
export function compilePattern(pattern: string): CompiledPattern {
  try {
    const compiled = RE2JS.compile(pattern);
    return { kind: "pattern", isIn: (text) => compiled.matcher(text).find() };
  } catch (error) {
    return { kind: "bad", message: error instanceof Error ? error.message : "it cannot be read" };
  }
}

/** Returns the pattern's first match in the text, or null if there is none or the pattern is invalid. */
export function findPattern(pattern: string, text: string): string | null {
  try {
    const matcher = RE2JS.compile(pattern).matcher(text.slice(0, maxReasonLength));
    return matcher.find() && matcher.group() !== "" ? matcher.group() : null;
  } catch {
    return null;
  }
}

/** Returns null if the reason is valid. `action` is a verb such as "approve". An invalid pattern refuses every reason. */
export function checkReason(rule: ReasonRule, reason: string | null, action: string): Refusal | null {
  const text = (reason ?? "").trim();
  if (text.length > maxReasonLength)
    return refuse("bad-argument", `The reason has ${text.length} characters.`, `Use at most ${maxReasonLength}.`);
  if (rule.kind === "optional") return null;
  const hint = `For example: ${exampleFor(rule)}`;
  if (text === "") return refuse("reason-required", `You need a reason to ${action} this.`, hint);
  if (rule.kind === "required") return null;
  const missing = [rule, ...(rule.also ?? [])].find(({ pattern }) => !containsPattern(pattern, text));
  if (missing === undefined) return null;
  return refuse("reason-pattern", `The reason “${text}” does not match ${missing.pattern}.`, hint);
}

/** Checks a requester's reason, and says where a missing one goes. A statement is asked for by HTTP, without a command. */
export function checkReasonToAsk(rule: ReasonRule, reason: string | null, { verb, args }: Invocation): Refusal | null {
  const refusal = checkReason(rule, reason, "ask for");
  if (refusal?.code !== "reason-required" || verb === statementVerb) return refusal;
  const hasText = verb === execVerb ? "command" in args : verb === sqlVerb && "statement" in args;
  const where = hasText ? "before the dashes" : "at the end of the command";
  return withHint(`Add one ${where}, for example: because ${exampleFor(rule)}`, refusal);
}

function exampleFor(rule: ReasonRule): string {
  return rule.kind === "pattern" ? formatExamples(rule) : "it crashes since 14:00";
}

function containsPattern(pattern: string, text: string): boolean {
  const compiled = compilePattern(pattern);
  return compiled.kind === "pattern" && compiled.isIn(text);
}

/** Builds an example reason that matches every pattern. */
export function formatExamples(rule: Extract<ReasonRule, { kind: "pattern" }>): string {
  return [rule, ...(rule.also ?? [])].map(({ example }) => example).join(" ");
}
