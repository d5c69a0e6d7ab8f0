// Finds the risk that a claim grows far beyond what was meant.

import { fullName, type Locator } from "../core/kube/kube.ts";
import type { RiskFact } from "../core/policy/risk.ts";
import { parseBytes } from "./quantity.ts";

/** One zero too many. */
const largeFactor = 10;

export function expansionRisks(claim: Locator, capacity: string, size: string): readonly RiskFact[] {
  const factor = Math.floor(parseBytes(size) / parseBytes(capacity));
  if (!Number.isFinite(factor) || factor < largeFactor) return [];

  const message = `${size} is ${factor} times the ${capacity} of ${claim.name}, and it can never shrink again.`;
  return [{ kind: "large-expansion", level: "high", says: message, object: fullName(claim) }];
}
