// Types for an edit that lasts for a time: the return that is approved with it, and its record until it is over.

import type { RequestId } from "../ids.ts";
import type { Digest } from "../json/digest.ts";
import type { ObjectRef } from "../kube/kube.ts";
import type { Assignment } from "../policy/edited.ts";
import type { Requirement, StepQuestion } from "../policy/policy.ts";
import type { RiskFact, RiskKind } from "../policy/risk.ts";
import type { SentRestart } from "./config-users.ts";
import type { Edit, FieldPath } from "./edit.ts";

export type OwnerName = "cluster" | "git" | "helm";

/** What the approvals of a change cover of its return. */
export interface ReturnScope {
  readonly objects: readonly ObjectRef[];
  readonly risks: readonly RiskKind[];
  /** The names of Helm's hooks, or the hash of an app's. */
  readonly hooks: readonly string[];
  /** The objects that are restarted, as `KIND NAME`. Absent in older records, whose `objects` may all be restarted. */
  readonly restarts?: readonly string[];
}

/** A freeze that is known to hold a return. */
export interface FreezeAhead {
  readonly name: string;
  /** null: it has no known end. */
  readonly until: number | null;
  /** Its start, if it holds the return only after a late approval. */
  readonly from?: number;
}

/** The pods that ran when these keys of a ConfigMap lost their temporary values: all before that second, and these of it. */
export interface OldPods {
  readonly keys: readonly string[];
  readonly createdAt: string;
  readonly uids: readonly string[];
}

/** What the card says where the approved return no longer tells the truth. */
export interface TimedStatus {
  /** The names of the fields that the bot will still write. Absent if that is all of them. */
  readonly promised?: readonly string[];
  readonly notes: readonly string[];
  /** When the last field ended. */
  readonly endedAt?: number;
  /** The last fields ended with their original values. */
  readonly isReturned?: true;
}

export interface PlannedReturn {
  readonly lengthMs: number;
  readonly object: ObjectRef;
  readonly owner: OwnerName;
  /** `before` is the original value, and `after` the temporary one. */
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
  readonly freeze?: FreezeAhead | undefined;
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
  /** The last return that ended as done. */
  readonly doneBy?: RequestId;
  /** A return is done, or its plan found no temporary value in Git or Helm. No value is written after that. */
  readonly isSettled?: true;
  /** The restarts that its returns have sent. None is sent twice. */
  readonly restarts?: readonly SentRestart[] | undefined;
  readonly oldPods?: OldPods | undefined;
  /** How the fields that are gone from `fields` ended, in sentences. */
  readonly ended?: readonly string[];
  /** The names of the fields that the bot can't return, and why. People have been told. */
  readonly blocked?: { readonly names: readonly string[]; readonly says: string } | undefined;
  /** The names of the fields that have their original values, and whose restarts are owed. */
  readonly restartsOnly?: readonly string[] | undefined;
  /** Why it waits for the return of another timed edit. */
  readonly queued?: string | undefined;
  /** The halt or the freeze that its return waits for. */
  readonly waitsFor?: string | undefined;
  /** The last call about a failing return, and how many there were. No return is requested before `retryAt`. */
  readonly trouble?: { readonly at: number; readonly calls: number; readonly says: string };
  readonly retryAt?: number;
  /** Hidden values of it can't be decrypted with the store's key. Tags stand for them, so only a person can return it. */
  readonly isUnreadable?: true;
}
