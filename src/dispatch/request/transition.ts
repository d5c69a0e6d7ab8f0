// Applies any event to a stored request. The executor has its own function, for its events only.

import type { LifecycleEvent } from "../../approvals/lifecycle/events.ts";
import { step } from "../../approvals/lifecycle/lifecycle.ts";
import type { RequestId } from "../../core/ids.ts";
import type { Request } from "../../core/records/request.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { runTransition, type TransitionOptions } from "./run-transition.ts";

export function transition(
  deps: Deps,
  id: RequestId,
  event: LifecycleEvent,
  options: TransitionOptions<LifecycleEvent> = {},
): Promise<Request | Refusal> {
  return runTransition(deps, id, { step, event, options });
}
