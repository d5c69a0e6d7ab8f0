// Changes in systems beside Kubernetes: what approved requests may make there, sent once and looked up when nobody heard the answer.

import type { TemporaryThing } from "../records/access.ts";
import type { Change, EffectChange } from "../records/plan.ts";
import type { Refusal } from "../refusal.ts";
import type { Clock } from "./clock.ts";
import type { GoalOutcome, Progress } from "./clusters.ts";

export interface Effects {
  /** null when no such system is configured, or it takes no changes. */
  get(system: string): EffectSystem | null;
}

export interface EffectSystem {
  /** Names this very system, as a cluster's uid does: it is part of what is approved. Its address, as a rule. */
  readonly identity: string;
  /** Which clusters it is about: rules and freezes of these, and of their environments, hold for its changes too. */
  readonly clusters: readonly string[];
  /** One change as it is to be made, or null where the system has no effect of that name. */
  open(change: EffectChange, key: EffectKey): Effect | null;
  /** Of what approved requests made there, all that ends by itself, for `temp`. Absent: nothing does. */
  temporary?(): Promise<readonly TemporaryThing[] | Refusal>;
}

/** What a system itself says of its changes; the rest stands in the configuration. */
export type EffectsOf = Pick<EffectSystem, "open" | "temporary">;

export const noEffects: Effects = { get: () => null };

/** The effect that nothing can read back: its `look` always says `undone`, and the recorded answer is its end. */
export const httpCall = "call";

export const isOnlyAnswered = (change: Change): boolean => change.kind === "effect" && change.effect === httpCall;

/** The last sentence of such an end. */
export const notReadBack = "What it changed was not read back.";

/** `REQUEST-INDEX`: the same for as long as the request lives. It stands in what is made, so that `look` finds it there. */
export type EffectKey = string;

export interface AfterSending {
  /** What was recorded of the answer to `send`. It outlives the process. */
  readonly says: string;
  readonly clock: Clock;
}

export interface Effect {
  /** Asked of the system itself: before sending, after an unknown outcome, and to read back. */
  look(): Promise<Look | Refusal>;
  /** Sent once for each recorded intent, at `now`; an `unknown` outcome is looked up by `look`. */
  send(deadlineMs: number, now: number): Promise<Sent>;
  /** For what takes minutes: that it was begun and that it succeeded are two things. Absent: `look` says that it is so. */
  follow?(signal: AbortSignal, progress: (step: Progress) => void, after: AfterSending): Promise<GoalOutcome>;
  /** `never`: what was sent may still come, however long one looks, so that an unknown outcome is a person's to look at. */
  readonly again: "if-undone" | "never";
  /** Whether a call of somebody else may still land on the same thing: then it is waited out before it is looked at. Absent: none. */
  isMoving?(): Promise<boolean>;
  /** Of what lasts for a time: ends it early. `look` says `undone` while it is in force. Sending it again does no harm. */
  readonly ending?: Pick<Effect, "look" | "send">;
}

/**
 * `undone`: as it was when it was approved. `done`: as it is to be. `stays`: so already by another way, and nothing is to be sent;
 * with words, why. `other`: neither, which nobody has approved.
 */
export type Look = "undone" | "done" | "stays" | "other" | { readonly stays: string };

export type Sent =
  /** `says`: what it answered, redacted, for the step's record. */
  | { readonly kind: "done"; readonly says?: string }
  /** Surely not done. */
  | { readonly kind: "refused"; readonly refusal: Refusal }
  /** It may or may not have landed. */
  | { readonly kind: "unknown"; readonly says: string };
