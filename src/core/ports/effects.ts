// The port for approved changes in systems besides Kubernetes.
// Each change is sent once, and looked up if the answer was lost.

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
  /** Identifies this system, as a uid does a cluster, and is part of what is approved. Usually its address. */
  readonly identity: string;
  /**
   * The clusters that it covers. Rules and freezes for these clusters and their environments apply to its changes too.
   */
  readonly clusters: readonly string[];
  /** One change as it is to be made, or null where the system has no effect of that name. */
  open(change: EffectChange, key: EffectKey): Effect | null;
  /** Lists what approved requests created there and expires by itself, for `temp`. Absent: nothing expires. */
  temporary?(): Promise<readonly TemporaryThing[] | Refusal>;
}

/** The members that a system implements itself. The rest comes from the configuration. */
export type EffectsOf = Pick<EffectSystem, "open" | "temporary">;

export const noEffects: Effects = { get: () => null };

/** The effect that nothing can read back: its `look` always says `undone`, and the recorded answer is its end. */
export const httpCall = "call";

export const isOnlyAnswered = (change: Change): boolean => change.kind === "effect" && change.effect === httpCall;

/** The last sentence of the result of such a call. */
export const notReadBack = "What it changed was not read back.";

/** `REQUEST-INDEX`, stable for the life of the request. It is written into what is created, so that `look` finds it. */
export type EffectKey = string;

interface AfterSending {
  /** What was recorded of the answer to `send`. It outlives the process. */
  readonly says: string;
  readonly clock: Clock;
}

export interface Effect {
  /** Reads the state from the system itself: before sending, after an unknown outcome, and to read back. */
  look(): Promise<EffectState | Refusal>;
  /** Sent once for each recorded intent, at `now`; an `unknown` outcome is looked up by `look`. */
  send(deadlineMs: number, now: number): Promise<SendOutcome>;
  /** Watches an effect that takes minutes, so that starting is not yet success. Absent: `look` confirms it. */
  follow?(signal: AbortSignal, progress: (step: Progress) => void, after: AfterSending): Promise<GoalOutcome>;
  /**
   * Whether it may be sent again. With `never`, a lost call may still arrive at any time, so a person must check an
   * unknown outcome.
   */
  readonly again: "if-undone" | "never";
  /**
   * Whether somebody else's call may still land on the same thing. If so, the bot waits before it reads the state.
   * Absent: never.
   */
  isMoving?(): Promise<boolean>;
  /**
   * Ends a temporary effect early. Its `look` says `undone` while the effect is in force. Sending it twice does no
   * harm.
   */
  readonly ending?: Pick<Effect, "look" | "send">;
}

/**
 * `undone`: as it was at approval. `done`: as planned. `stays`: already so by other means, so nothing is sent; the
 * object form says why. `other`: a state that nobody approved.
 */
export type EffectState = "undone" | "done" | "stays" | "other" | { readonly stays: string };

export type SendOutcome =
  /** `says`: what it answered, redacted, for the step's record. */
  | { readonly kind: "done"; readonly says?: string }
  /** Surely not done. */
  | { readonly kind: "refused"; readonly refusal: Refusal }
  /** It may or may not have landed. */
  | { readonly kind: "unknown"; readonly says: string };
