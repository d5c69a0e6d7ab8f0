// Defines how a pipe runs a jq program.

import type { Refusal } from "../refusal.ts";

export interface JqCall {
  /** Redacted already: a program can encode a value so that no later redaction finds it. */
  readonly input: string;
  readonly program: string;
  readonly flags: readonly string[];
  readonly reads: "json" | "yaml";
  readonly prints: "json" | "yaml";
}

/** Returns all that jq prints. Any error or limit is a refusal, without the output up to there. It has no effects. */
export type RunJq = (call: JqCall) => Promise<string | Refusal>;
