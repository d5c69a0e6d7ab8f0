// Where faults end, so that no surface ever gets one.
import { StoreUnavailable } from "../core/ports/store.ts";
import { type Refusal, refuse } from "../core/refusal.ts";
import { storeAway } from "../core/store-away.ts";
import type { Deps } from "./deps.ts";

/** What a person reads after a fault: the id finds it in the log, and nothing of the fault itself is told. */
function internalRefusal(faultId: string): Refusal {
  return refuse(
    "internal",
    `Internal error ${faultId}.`,
    "Check `/ops approvals` for your request before you try again. Give the error's id to the bot's admin.",
  );
}

/** Faults end here: logged once with an id, told by the id. */
export async function guard<T>(deps: Deps, work: () => Promise<T>): Promise<T | Refusal> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof StoreUnavailable) {
      deps.log.error("nothing is done without the store", { error });
      return storeAway(error);
    }
    const faultId = Buffer.from(deps.random(5)).toString("hex");
    deps.log.error("a command ended in a fault", { fault: faultId, error: error instanceof Error ? error : undefined });
    return internalRefusal(faultId);
  }
}
