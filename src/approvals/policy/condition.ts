// One condition's answer: yes, no, or what stands between, which each stance reads its own way.

/** `open`: it cannot be known. `unlinked`: only the asker's assurance is too low. */
export type Holds = "yes" | "no" | "open" | "unlinked";

export interface Condition {
  readonly says: string;
  readonly holds: Holds;
}

export function holdsAs(stance: Stance, holds: Holds): boolean {
  return holds === "yes" || (stance !== "permits" && holds !== "no");
}

/** All of them: one no is a no, and what cannot be known outweighs a missing sign-in. */
export function together(conditions: readonly Condition[]): Holds {
  const any = (holds: Holds): boolean => conditions.some((condition) => condition.holds === holds);
  return (["no", "open", "unlinked"] as const).find(any) ?? "yes";
}

/** Of two sets of conditions, the one that matches more surely; the first where they do alike. */
export function surest(first: readonly Condition[], second: readonly Condition[]): readonly Condition[] {
  const order = ["no", "unlinked", "open", "yes"];
  return order.indexOf(together(second)) > order.indexOf(together(first)) ? second : first;
}

export function yesOrNo(holds: boolean): Holds {
  return holds ? "yes" : "no";
}

/** "verb: scale; the rule asks for rollback or restart" */
export function asks(what: string, given: string, wanted: readonly string[], holds: Holds): Condition {
  return { says: `${what}: ${given}; the rule asks for ${wanted.join(" or ")}`, holds };
}

/**
 * How a rule reads what cannot be known: what a place leaves open, an expression that fails, who has not signed in. What
 * restricts or denies takes it to match; what permits does not. What denies (rules with `deny`, freezes) also holds for what is
 * given to the people whom it names.
 */
export type Stance = "permits" | "restricts" | "denies";
