// Merges two sets of vote conditions (assurance, fresh sign-in, hours) into one that satisfies both.
import type { Assurance } from "../../core/person.ts";
import type { ApproverHours, Casting, StepUp } from "../../core/policy/policy.ts";
import { isAtLeast, leastAssurance } from "../quorum/assured.ts";
import { isCastAlike } from "../quorum/casting.ts";

export function stricterCasting(a: Casting, b: Casting): Casting {
  const assurance = higher(a.assurance, b.assurance);
  const stepUp = stricterStepUp(a.stepUp, b.stepUp);
  const hours = union(a.hours ?? [], b.hours ?? []);
  return {
    ...(assurance === undefined ? {} : { assurance }),
    ...(stepUp === undefined ? {} : { stepUp }),
    ...(hours.length === 0 ? {} : { hours }),
  };
}

/** Whether a vote that meets the conditions `one` always meets `other` too. */
export function isCastToo(one: Casting, other: Casting): boolean {
  const both = stricterCasting(one, other);
  return leastAssurance(both) === leastAssurance(one) && isCastAlike(withoutAssurance(both), withoutAssurance(one));
}

function withoutAssurance({ assurance: _, ...others }: Casting): Casting {
  return others;
}

/** The part that only concerns a rule's own votes. */
export function freshOf({ assurance, stepUp }: Casting): Casting {
  return {
    ...(assurance === "linked-step-up" ? { assurance } : {}),
    ...(stepUp === undefined ? {} : { stepUp }),
  };
}

/** The part that concerns every vote of the request: the assurance and the hours. */
export function sharedOf({ assurance, hours }: Casting): Casting {
  return {
    ...(assurance === undefined ? {} : { assurance: assurance === "linked-step-up" ? "linked" : assurance }),
    ...(hours === undefined ? {} : { hours }),
  };
}

function higher(a: Assurance | undefined, b: Assurance | undefined): Assurance | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return isAtLeast(a, b) ? a : b;
}

/** Disjoint `acr` lists can't be met. They are marked impossible, since an empty list would require nothing. */
function stricterStepUp(a: StepUp | undefined, b: StepUp | undefined): StepUp | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const shared = a.acr.filter((acr) => b.acr.includes(acr));
  const acr = a.acr.length === 0 ? b.acr : b.acr.length === 0 ? a.acr : shared;
  const isNever =
    a.impossible === true || b.impossible === true || (a.acr.length > 0 && b.acr.length > 0 && shared.length === 0);
  return {
    maxAgeMs: Math.min(a.maxAgeMs, b.maxAgeMs),
    acr,
    amr: union(a.amr, b.amr),
    ...(isNever ? { impossible: true } : {}),
  };
}

/** Drops duplicates. */
export function union<T extends string | ApproverHours>(a: readonly T[], b: readonly T[]): readonly T[] {
  return [...new Map([...a, ...b].map((one) => [JSON.stringify(one), one])).values()];
}
