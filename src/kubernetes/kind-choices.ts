// Turns the choices for an ambiguous kind name into complete commands.
import type { Refusal } from "../core/refusal.ts";

/** The refusal offers only kind names. `commandWith` builds the whole command for each. */
export function withKindChoices(refusal: Refusal, commandWith: (kind: string) => string): Refusal {
  if (refusal.choices === undefined) return refusal;
  return { ...refusal, choices: refusal.choices.map(({ label }) => ({ label, command: commandWith(label) })) };
}
