// Holds every way in which the typed verb changes what a difference counts as. All else follows from the objects alone.

import type { SameEffect } from "../core/policy/edited.ts";
import type { Difference } from "../core/records/object-change.ts";
import type { VerbTraits } from "../core/verbs/verb-traits.ts";
import { sameEffects } from "./same-effects.ts";

type Intent = VerbTraits["intent"];

/** Intents that make one specific change. Any other change of an object counts as `apply`. */
const specificIntents: readonly Intent[] = [
  "rollback",
  "restart",
  "scale",
  "set image",
  "pause",
  "resume",
  "delete",
  "grant",
];

export const countsAsApply = (intent: Intent): boolean => !specificIntents.includes(intent);

const submitsAgain = ["spark rerun", "run", "delete"];

const exempted: Readonly<Partial<Record<NonNullable<Intent>, readonly string[]>>> = {
  // It restores what ran before, so a freeze of releases or of settings must not block it.
  rollback: ["restart", "set image", "set env", "set resources", "set config"],
  // Its Job has the variables that the CronJob has already.
  run: ["set env"],
  // Policies give releases and restarts to different approvers.
  "set image": ["restart"],
  // Any other change of a Spark application's `spec` submits it again.
  pause: submitsAgain,
  resume: submitsAgain,
};

export function isExempt(intent: Intent, verb: string): boolean {
  return intent !== undefined && exempted[intent]?.includes(verb) === true;
}

export interface Typed {
  /** The command's verb, and the typed one where an owner's command stands for it. */
  readonly verbs: readonly string[];
  readonly intent: Intent;
  /** Holds the values that somebody typed. */
  readonly text: string;
}

/** Leaves out what the typed verb names itself: the policy is asked about that with its own arguments. */
export function furtherEffects(change: Difference, { verbs, intent, text }: Typed): readonly SameEffect[] {
  const isNamed = ({ verb }: SameEffect): boolean => verbs.includes(verb) || verb === intent;
  return sameEffects(change, text)
    .filter((synonyms) => !synonyms.some(isNamed))
    .flat()
    .filter(({ verb }) => !isExempt(intent, verb))
    .map((effect) => (verbs.includes("set config") ? withTypedKeys(effect) : effect));
}

/** A generated ConfigMap gets a new name with each value. The keys that its users then get are the typed ones. */
function withTypedKeys(effect: SameEffect): SameEffect {
  const { sets, unknownArgs: _, ...rest } = effect;
  return sets?.length === 0 ? rest : effect;
}
