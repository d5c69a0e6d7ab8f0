// Types for an edit that lasts for a time: the return that is approved with it, and its record until it is over.

import type { RequestId } from "../ids.ts";
import type { Digest } from "../json/digest.ts";
import type { ObjectRef } from "../kube/kube.ts";
import type { Assignment } from "../policy/edited.ts";
import type { Requirement, StepQuestion } from "../policy/policy.ts";
import type { RiskFact, RiskKind } from "../policy/risk.ts";
import type { Edit, FieldPath } from "./edit.ts";

export type OwnerName = "cluster" | "git" | "helm";

/** What the approvals of a change cover of its return. */
export interface ReturnScope {
  readonly objects: readonly ObjectRef[];
  readonly risks: readonly RiskKind[];
  /** The names of Helm's hooks, or the hash of an app's. */
  readonly hooks: readonly string[];
}

export interface PlannedReturn {
  readonly lengthMs: number;
  readonly object: ObjectRef;
  readonly owner: OwnerName;
  /** `before` is the original value, and `after` the temporary one. Neither is a secret. */
  readonly fields: readonly Edit[];
  /** The command that is run again for the return. It gets the values from `fields`. */
  readonly invocation: { readonly verb: string; readonly args: Readonly<Record<string, string>> };
  /** The arguments of the change. They take the place of an `invocation` that refers to something which is gone. */
  readonly typedArgs: Readonly<Record<string, string>>;
  /** The keys that were typed. Rules see these for the return too. */
  readonly sets?: readonly Assignment[];
  readonly title: string;
  /** The risks that the change itself does not have. */
  readonly risks: readonly RiskFact[];
  readonly scope: ReturnScope;
  /** Whether `invocation` spells the original values, so that a person can type it. */
  readonly isSpelled: boolean;
  /** The command that makes the change last. */
  readonly keep?: string;
}

/** Set on a plan that has a return, or that replaces or keeps a temporary value. */
export interface PlannedTiming {
  /** Further questions for the policy: about the return, and about the change as one from the original values. */
  readonly questions: readonly StepQuestion[];
  /** For a plan that writes nothing: the repository that has the value. */
  readonly repository?: string;
  readonly wayBack?: PlannedReturn;
}

/** The fields that earlier timed edits give up once the plan is written. */
export interface TakenFields {
  readonly object: ObjectRef;
  readonly owner: OwnerName;
  readonly paths: readonly FieldPath[];
}

interface ReturnApproval {
  /** The policy under which the change started. */
  readonly policy: Digest;
  /** The requirement that its votes met. null also after break-glass. */
  readonly met: Requirement | null;
}

/** Ties the plan of a return to its change. */
export interface ReturnedChange {
  readonly request: RequestId;
  /** null: it changes other objects or runs other hooks than was approved. */
  readonly approval: ReturnApproval | null;
  readonly hasNewRisks: boolean;
  /** The names of the fields that somebody has changed since. */
  readonly leftAlone: readonly string[];
}

/** Stored when its request is claimed, and removed when no field is left to return. */
export interface TimedEdit extends Omit<PlannedReturn, "risks" | "keep"> {
  readonly id: RequestId;
  /** The title of the change. */
  readonly what: string;
  readonly userId: string;
  readonly approval: ReturnApproval;
  readonly claimedAt: number;
  /** null until the change is written, or may have been. */
  readonly endsAt: number | null;
  /** It is not known whether the change was written. */
  readonly isUnsure?: boolean;
  /** The request of the return, until its outcome is noted here. */
  readonly returnedBy?: RequestId | undefined;
  /** A return did not start, and was repeated without calling anybody. */
  readonly isRetried?: boolean;
  /** A return that was written, and did not end as done. */
  readonly unconfirmed?: RequestId;
  /** The halt or the freeze that its return waits for. */
  readonly waitsFor?: string | undefined;
  /** The last call about a failing return, and how many there were. No return is requested before `retryAt`. */
  readonly trouble?: { readonly at: number; readonly calls: number; readonly says: string };
  readonly retryAt?: number;
}
