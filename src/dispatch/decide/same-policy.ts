// Checks, in the transaction that claims a request, that the policy that decided it is still the latest.
import { isJsonObject, numberAt } from "../../core/json/json.ts";
import type { Tx } from "../../core/ports/store.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";

/**
 * `since` identifies the policy that was in force before the decision. Replicas learn of an accepted policy a moment
 * after it is stored. A request decided in that moment is decided again, so nothing starts under a replaced policy.
 */
export async function checkSamePolicy(since: number | null, tx: Pick<Tx, "settings">): Promise<Refusal | null> {
  const stored = await tx.settings.get("policy");
  if (!isJsonObject(stored)) return null;
  const at = numberAt(stored, Number.NaN, "at");
  if ((Number.isNaN(at) ? null : at) === since) return null;
  return refuse(
    "busy",
    "The policy changed just now.",
    "Your request is being checked again. You don't need to do anything.",
  );
}
