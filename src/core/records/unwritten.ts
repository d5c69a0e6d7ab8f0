// Says whether a request can have changed anything.

import { isOver, type Request, type StepRecord } from "./request.ts";

const unwrittenStates: readonly StepRecord["state"][] = ["refused", "not-started"];

/** Each write is recorded before it is sent. So a request that ended with only refused steps, or none, made none. */
export function hasWrittenNothing(request: Request): boolean {
  const { state, execution } = request;
  if (execution === null || !isOver(request) || state === "done" || state === "unknown") return false;
  return (
    execution.commit?.commit === undefined && execution.steps.every((step) => unwrittenStates.includes(step.state))
  );
}
