// Defines what the bot finds out about one place of a change, and what it needs for that.

import type { AffectedPlace } from "../../core/policy/affected.ts";
import type { Place, Question } from "../../core/policy/policy.ts";
import type { StoredFreeze } from "../../core/records/freezes.ts";
import type { PlannedChange } from "../../core/records/plan.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { ObjectReader } from "./read-objects.ts";

/** A written object, or one that is affected. */
export type AskedPlace = Place & Pick<AffectedPlace, "isRelated" | "sharesRules">;

/** Only `free` lets the change through. `part` and `why` complete a sentence, and name no object. */
export type Verdict =
  | { readonly kind: "free" }
  | { readonly kind: "held"; readonly part: string }
  | { readonly kind: "unknown"; readonly why: string };

export const free: Verdict = { kind: "free" };
export const heldIf = (isHeld: boolean, part: string): Verdict => (isHeld ? { kind: "held", part } : free);
export const unknown = (why: string): Verdict => ({ kind: "unknown", why });

export const strictest = (verdicts: readonly Verdict[]): Verdict =>
  verdicts.find(({ kind }) => kind === "held") ?? verdicts.find(({ kind }) => kind === "unknown") ?? free;

/** The frozen workload, and the change that it is compared with. */
export interface Subject {
  readonly deps: Pick<Deps, "clusters" | "config" | "inForce">;
  readonly workload: NonNullable<StoredFreeze["workload"]>;
  /** The question with its steps, and all that they imply. */
  readonly questions: readonly Question[];
  readonly changes: readonly PlannedChange[];
  readonly reader: ObjectReader;
}
