// What a write to a cluster needs, and how it can end.

import type { KubeObject } from "../kube/kube.ts";
import type { Refusal } from "../refusal.ts";

export interface WriteOptions {
  /** The object as just read, whose uid and resourceVersion guard the call; null for a creation. */
  readonly fresh: KubeObject | null;
  readonly requestId: string;
  /** The call is abandoned after this. */
  readonly deadlineMs: number;
  /** Checked again right before the call goes out, if something else had to be sent first. */
  readonly checkBeforeSend?: () => Promise<Refusal | "late" | null>;
}

export type WriteOutcome =
  /** `stored` is the object that the server returned, or null for a finished deletion. */
  | {
      readonly kind: "written";
      readonly stored: KubeObject | null;
      readonly auditId: string | null;
      /** The resourceVersion that an apply left when it took over fields, right before its call. */
      readonly takeoverVersion?: string;
    }
  /** The guard failed: somebody wrote in between. Nothing was written. */
  | { readonly kind: "stale"; readonly says: string }
  | { readonly kind: "refused"; readonly refusal: Refusal }
  | TurnedAway
  /** `checkBeforeSend` refused. Nothing was written. */
  | { readonly kind: "not-sent"; readonly why: Refusal | "late" }
  | { readonly kind: "unknown"; readonly says: string };

/** How long a call of Helm is repeated for `byOwnWebhook`. Far longer than a pod needs to get traffic after its start. */
export const ownWebhookWithinMs = 60_000;

/** Nothing was done: the server is overloaded, the credential is being renewed, or one of the members says why. */
export interface TurnedAway {
  readonly kind: "turned-away";
  readonly afterMs: number;
  /** Names the disruption budget that blocks the eviction. */
  readonly says?: string;
  /** The cluster could not reach the bot's own admission webhook, as in the seconds after a start. */
  readonly byOwnWebhook?: true;
}
