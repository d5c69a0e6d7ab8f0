// Defines what one look at a pull request leads to.

import type { Refusal } from "../../../core/refusal.ts";
import { isWorthWaiting } from "./run.ts";

/** `tried`: it waits after an attempt that rendered the apps, so the next one comes later. */
export interface Unmerged {
  readonly kind: "waits" | "tried" | "failed";
  readonly message: string;
}

export type PollResult = Unmerged | { readonly kind: "merged" };

export const waits = (message: string) => ({ kind: "waits", message }) as const;
export const failed = (message: string) => ({ kind: "failed", message }) as const;

/** For a refusal by the bot's own checks. */
export function refused(refusal: Refusal, kind: "waits" | "tried" = "tried"): Unmerged {
  if (!isWorthWaiting(refusal)) return failed(`Not merged: ${refusal.message} ${refusal.hint}`);
  return { kind: refusal.code === "busy" ? "waits" : kind, message: `The merge waits: ${refusal.message}` };
}
