// Builds the refusal for an unavailable database, with the same cause for answers, `/readyz` and the log.
import { StoreUnavailable } from "./ports/store.ts";
import { type Refusal, refuse } from "./refusal.ts";

export function storeUnavailableRefusal(error: unknown): Refusal {
  return refuse(
    "audit-unavailable",
    `Nothing was changed: the bot can't use its database (${describeCause(error)}).`,
    "Tell the bot's admin (disk full or database down?). The runbook is CountersignStoreAway.",
  );
}

/** Returns the root cause. The other errors only followed from it. */
function describeCause(error: unknown): string {
  if (!(error instanceof Error)) return "it does not say why";
  return error.cause instanceof StoreUnavailable ? describeCause(error.cause) : error.message;
}
