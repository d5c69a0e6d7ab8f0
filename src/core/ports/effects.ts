// The port for approved changes in systems other than Kubernetes.
// Each change is sent once, and looked up if the answer was lost.

import type { JsonObject } from "../json/json.ts";
import type { ExpiringItem } from "../records/access.ts";
import type { EffectChange } from "../records/plan.ts";
import type { Refusal } from "../refusal.ts";
import type { Clock } from "./clock.ts";
import type { GoalOutcome, Progress } from "./clusters.ts";

export interface Effects {
  /** Returns null if no such system is configured, or if it takes no changes. */
  get(system: string): EffectSystem | null;
}

export interface EffectSystem {
  /** Identifies this system, as a uid does a cluster, and is part of what is approved. Usually its address. */
  readonly identity: string;
  /**
   * The clusters that it covers. Rules and freezes for these clusters and their environments apply to its changes too.
   */
  readonly clusters: readonly string[];
  /** Prepares one change. Returns null if the system has no effect of that name. */
  open(change: EffectChange, key: EffectKey): Effect | null;
  /** Lists what approved requests created there and expires by itself, for `temp`. Absent: nothing expires. */
  temporary?(): Promise<readonly ExpiringItem[] | Refusal>;
}

/** The members that a system implements itself. The rest comes from the configuration. */
export type EffectMethods = Pick<EffectSystem, "open" | "temporary">;

export const noEffects: Effects = { get: () => null };

/** `REQUEST-INDEX`, stable for the life of the request. It is written into what is created, so that `readState` finds it. */
export type EffectKey = string;

interface AfterSending {
  /** The recorded answer to `send`. It survives a restart. */
  readonly answer: string;
  /** Both as `send` returned them. */
  readonly createdId?: string | undefined;
  readonly learned?: JsonObject | undefined;
  readonly clock: Clock;
}

export interface Effect {
  /** Reads the state from the system itself: before sending, after an unknown outcome, and to read back. */
  readState(): Promise<EffectState | Refusal>;
  /**
   * Sent once for each recorded intent, at `now`; an `unknown` outcome is looked up by `readState`. An effect that waits
   * for anything before its call asks `checkAgain` afterwards, since a halt may have begun or the lease run out.
   */
  send(deadlineMs: number, now: number, checkAgain?: () => Promise<Refusal | null>): Promise<SendOutcome>;
  /** Watches an effect that takes minutes, so that starting is not yet success. Absent: `readState` confirms it. */
  follow?(signal: AbortSignal, progress: (step: Progress) => void, after: AfterSending): Promise<GoalOutcome>;
  /**
   * Whether it may be sent again. With `never`, a lost call may still arrive at any time, so a person must check an
   * unknown outcome.
   */
  readonly retry: "if-undone" | "never";
  /** It may stop halfway, so an unknown outcome stays unknown unless the state is `done`. */
  readonly mayBePartial?: true;
  /**
   * Whether somebody else's call may still land on the same thing. If so, the bot waits before it reads the state.
   * Absent: never.
   */
  isMoving?(): Promise<boolean>;
  /** Ends a temporary effect early. Its `readState` returns `undone` while the effect is in force. Sending it twice does no harm. */
  readonly ending?: Pick<Effect, "readState" | "send">;
}

/**
 * `undone`: unchanged since approval. `done`: as planned. `stays`: already reached by other means, so nothing is sent;
 * the object form gives the reason. `other`: a state that nobody approved.
 */
export type EffectState = "undone" | "done" | "stays" | "other" | { readonly stays: string };

export type SendOutcome =
  /** `says` is the system's redacted answer, for the step's record. `createdId` and `learned` are for `follow`. */
  | { readonly kind: "done"; readonly says?: string; readonly createdId?: string; readonly learned?: JsonObject }
  /** The change was certainly not made. */
  | { readonly kind: "refused"; readonly refusal: Refusal }
  /** The change may or may not have been made. */
  | { readonly kind: "unknown"; readonly says: string };
