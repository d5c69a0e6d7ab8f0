// Builds the risk fact for a move to a revision that failed or was rolled back.
import type { RiskFact } from "../../core/policy/risk.ts";

/** `problem` follows the revision in a sentence: "was rolled back". */
export function badRevisionRisks(object: string, revision: number | string, problem?: string | null): RiskFact[] {
  return problem ? [{ kind: "bad-revision", level: "high", says: `Revision ${revision} ${problem}.`, object }] : [];
}
