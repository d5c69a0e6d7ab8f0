// Defines what a plan is made from.

import type { AnyAction } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";

export interface PlanInput {
  readonly action: AnyAction;
  /** As the action's own params read them, targets resolved. */
  readonly args: unknown;
  readonly commandContext: CommandContext;
  /** The request's key. Secret values enter the digest as HMACs under it. */
  readonly digestKey: string;
}
