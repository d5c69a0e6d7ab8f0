// Applies one of the executor's events to a stored request, without loading the steps for votes and reminders.

import type { ExecutorEvent } from "../../approvals/lifecycle/events.ts";
import { executorStep } from "../../approvals/lifecycle/executor-step.ts";
import type { RequestId } from "../../core/ids.ts";
import type { Request } from "../../core/records/request.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { runTransition, type TransitionOptions } from "../request/run-transition.ts";

export function transition(
  deps: Deps,
  id: RequestId,
  event: ExecutorEvent,
  options: TransitionOptions<ExecutorEvent> = {},
): Promise<Request | Refusal> {
  return runTransition(deps, id, { step: executorStep, event, options });
}
