// Defines what a plan is made from.

import type { Invocation } from "../../core/records/plan.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";

export interface PlanInput {
  readonly action: AnyAction;
  /** The arguments as the action's own params parsed them, with targets resolved. */
  readonly args: unknown;
  /** The command as it was typed. Edits can go through Helm only if this is set. */
  readonly invocation?: Invocation;
  readonly commandContext: CommandContext;
  /** The request's key. Secret values enter the digest as HMACs under it. */
  readonly digestKey: string;
}
