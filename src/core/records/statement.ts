// Types for the approval service, in which a caller requests approval of its own action and gets a signed statement.
import type { Change, EffectChange } from "./plan.ts";

/** The name of its configuration section, and its value for `system` in rules. */
export const approvalService = "approval-service";

/** The verb of its requests, which nobody can type, and the effect that they have. */
export const statementVerb = "statement";

export const callerRisks = ["low", "medium", "high"] as const;

export type Outcome = "approved" | "denied" | "expired" | "withdrawn" | "failed";

/** Stored once with its request, and never changed. */
export interface Statement {
  readonly decision: Outcome;
  /** Compact JWS (RFC 7515). */
  readonly jws: string;
  readonly expiresAt: number;
}

/** The system of a caller's changes. The store finds all requests of a caller by it. */
export const callerKey = (caller: string): string => `${approvalService}/${caller}`;

export const isStatement = (change: Change): boolean =>
  change.kind === "effect" && change.system.startsWith(callerKey(""));

export function findStatementChange({ changes }: { readonly changes: readonly Change[] }): EffectChange | undefined {
  return changes.find((change): change is EffectChange => isStatement(change));
}
