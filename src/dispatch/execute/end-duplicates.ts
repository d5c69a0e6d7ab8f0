// The job that ends the waiting requests whose goal another request has reached.

import type { RequestId } from "../../core/ids.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { ExecutionDeps } from "../handling.ts";
import { endIfAlreadyDone, waitingDuplicates } from "./already-done.ts";
import { contextAsRequester, planAgain } from "./context.ts";

/** A duplicate that can't be checked now keeps waiting, and is checked again before it runs. */
export async function endDuplicates(executionDeps: ExecutionDeps, id: RequestId): Promise<undefined> {
  const { store } = executionDeps.deps;
  const done = await store.requests.get(id);
  for (const request of done === null ? [] : await waitingDuplicates(store, done)) {
    // The approvers of a planned start want the state at that time.
    if ((request.plan.notBefore ?? 0) > executionDeps.deps.clock.now()) continue;
    const execution = await contextAsRequester(executionDeps, request);
    if (!isRefusal(execution)) await endIfAlreadyDone(execution, request, await planAgain(execution, request));
  }
  return undefined;
}
