// A word that means several kinds: each kind as the whole command that means it alone.
import type { Refusal } from "../core/refusal.ts";

/** The refusal of a kind offers words for kinds; whoever knows the command makes choices of them. */
export function chosenBy(refusal: Refusal, commandWith: (kind: string) => string): Refusal {
  if (refusal.choices === undefined) return refusal;
  return { ...refusal, choices: refusal.choices.map(({ label }) => ({ label, command: commandWith(label) })) };
}
