// Catches thrown errors, logs them with an id and returns a refusal, so that no surface receives an exception.
import { StoreUnavailable } from "../core/ports/store.ts";
import { type Refusal, refuse } from "../core/refusal.ts";
import { storeUnavailableRefusal } from "../core/store-unavailable.ts";
import type { Deps } from "./deps.ts";

/** The refusal for a fault. The id finds it in the log; no detail of the fault is shown. */
function internalRefusal(faultId: string): Refusal {
  return refuse(
    "internal",
    `Internal error ${faultId}.`,
    "Check `/ops approvals` for your request before you try again. Give the error's id to the bot's admin.",
  );
}

/** Runs the work, and turns a fault into a refusal. The fault is logged once. */
export async function guard<T>(deps: Deps, work: () => Promise<T>): Promise<T | Refusal> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof StoreUnavailable) {
      deps.log.error("nothing is done without the store", { error });
      return storeUnavailableRefusal(error);
    }
    const faultId = Buffer.from(deps.random(5)).toString("hex");
    deps.log.error("a command ended in a fault", { fault: faultId, error: error instanceof Error ? error : undefined });
    return internalRefusal(faultId);
  }
}
