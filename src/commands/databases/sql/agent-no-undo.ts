// Keeps an agent from proposing a write without its undo.

import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";

/** People wrote the steps of a runbook, and what they have approved goes on. */
export function checkAgentNoUndo(
  { noUndo }: { readonly noUndo: boolean },
  { person, isStep, approved }: CommandContext,
): Refusal | null {
  const isProposal = person.agent !== undefined && !isStep && approved === undefined;
  if (!noUndo || !isProposal) return null;

  return refuse("bad-argument", "An agent can't give up the undo of a write.", "Leave out --no-undo.");
}
