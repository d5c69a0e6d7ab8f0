// Makes arguments that depend on the current time or scope explicit, before anything uses them.

import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { Parsed } from "./parsed.ts";

export function settleArguments(parsed: Parsed, { person, requestedAt }: CommandContext): Parsed | Refusal {
  const { action, typed, cluster, namespace } = parsed;
  const settled = action.settle?.(typed, { now: requestedAt, zone: person.zone, cluster, namespace }) ?? typed;
  return isRefusal(settled) ? settled : { ...parsed, typed: settled };
}
