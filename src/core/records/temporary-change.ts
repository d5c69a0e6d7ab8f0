// Types for a temporary change: the bot changes one field of one object, and restores it at the end.

import type { RequestId } from "../ids.ts";
import type { Digest } from "../json/digest.ts";
import type { Json } from "../json/json.ts";
import type { Call, ObjectRef } from "../kube/kube.ts";
import type { Person } from "../person.ts";
import type { CanaryProgress, PlannedCanary } from "./canary.ts";
import type { PlannedDrill } from "./drill.ts";

/** The planned undo of a plan whose first change is a merge patch. It is approved with the plan, so it needs no votes. */
export type PlannedEnd = {
  /** Absent for the suspension of a rollback, which no time ends. */
  readonly afterMs?: number;
  /** Its path in the object. It must hold no secret. */
  readonly field: readonly string[];
  /** null: the field is absent. */
  readonly before: Json;
  readonly during: Json;
  /** For a canary, `before` and `during` are only the weights in the field, so other edits of the route do not block the undo. */
  readonly canary?: PlannedCanary;
};

export type TemporaryChangeOutcome = "undone" | "changed" | "gone" | "never-made" | "kept";

/** Stored before the change is sent, and removed when nothing is left to do. The undo needs no other record. */
export interface TemporaryChange extends PlannedEnd {
  readonly id: RequestId;
  readonly title: string;
  readonly object: ObjectRef;
  readonly call: Call;
  /** The rights with which the change was made. They outlast the requester's membership and sign-in. */
  readonly as: { readonly person: Person; readonly role: string };
  /** Where it was requested. */
  readonly channelId: string;
  readonly write: "none" | "unsure" | "made";
  /** Absent if no time ends it. With `hold`, it is only the earliest end. */
  readonly endsAt?: number;
  /** Once set, the change itself is no longer sent. */
  readonly ending: { readonly at: number; readonly why: string } | null;
  /** The undo is in the audit log, and may have been sent. */
  readonly isUndoing: boolean;
  /** The last report that people got about a failing undo. */
  readonly trouble: { readonly at: number; readonly says: string } | null;
  readonly outcome: { readonly kind: TemporaryChangeOutcome; readonly at: number; readonly says: string } | null;
  /** For a suspension: how far the write of the last `unsuspend` has come. */
  readonly unsuspend?: "none" | "unsure" | "made";
  /** For a suspension: rollbacks of which it is not known yet whether its end would undo them. */
  readonly unexamined?: readonly RequestId[];
  readonly hold?: RollbackHold;
  readonly course?: CanaryProgress;
  readonly drill?: PlannedDrill;
  readonly incident?: string;
}

/** Keeps an app suspended until its source no longer has what was rolled back. */
export interface RollbackHold {
  readonly rollbacks: readonly RequestId[];
  /** When the last check began, and why the app could not be resumed then. null: it could. */
  readonly checkedAt: number;
  readonly why: string | null;
  /** The state of the app's source at that check, and when that last changed. */
  readonly source?: Digest | undefined;
  readonly movedAt?: number;
  /** What a render of that source has found against resuming the app. */
  readonly unfixed?: string | undefined;
  /** When its people were last told, and last offered `unsuspend` for a change of the source. */
  readonly toldAt: number;
  readonly offeredAt?: number;
  readonly reminders: number;
}
