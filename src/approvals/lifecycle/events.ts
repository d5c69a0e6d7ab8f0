// Types for the events in a request's lifecycle and for the effects that follow from them.

import type { GroupName, HumanId, Nonce, RequestId } from "../../core/ids.ts";
import type { Digest } from "../../core/json/digest.ts";
import type { Assurance, DelegatedRights, Person, PersonRef } from "../../core/person.ts";
import type { Decision, Requirement } from "../../core/policy/policy.ts";
import type { JobKind } from "../../core/ports/store.ts";
import type { AfterChange } from "../../core/records/after-change.ts";
import type { PlannedRelease } from "../../core/records/applied-release.ts";
import type { AuditEvent } from "../../core/records/audit.ts";
import type { WorkloadState } from "../../core/records/auto-undo.ts";
import type { CallFailure } from "../../core/records/failed-call.ts";
import type { HaltSetting } from "../../core/records/halt.ts";
import type { Severity } from "../../core/records/incident-status.ts";
import type { HoldingFreeze } from "../../core/records/lasting.ts";
import type { PagerCall } from "../../core/records/paged.ts";
import type { PasskeyProof } from "../../core/records/passkey.ts";
import type { Invocation, Plan } from "../../core/records/plan.ts";
import type { Request, StepRecord, StepUpProof } from "../../core/records/request.ts";
import type { EndFacts } from "../../core/records/types/end-facts.ts";
import type { WebProof } from "../../core/records/web.ts";
import type { Refusal } from "../../core/refusal.ts";

/** An incoming vote. Nothing in it is trusted: every field is checked against the stored request. */
export interface VoteCast {
  readonly by: Person;
  readonly choice: "approve" | "deny";
  readonly reason: string | null;
  readonly request: RequestId;
  readonly version: number;
  readonly digest: Digest;
  readonly nonce: Nonce;
  /** A fresh sign-in made for exactly this vote. The caller has verified and consumed it. */
  readonly stepUp?: StepUpProof;
  /** The caller has verified the signature, and that the key is the voter's. */
  readonly passkey?: PasskeyProof | undefined;
  /** As in `Eligibility`. */
  readonly lacksPasskey?: boolean;
  /** Set for a vote from the web page. */
  readonly webProof?: WebProof["kind"] | undefined;
}

/** The holder of an execution: the process's name and the fencing number of its claim. */
export interface Holder {
  readonly runner: string;
  readonly fence: number;
}

export type LifecycleEvent =
  | ExecutorEvent
  /** Its runbook run was stopped, or its time ran out. */
  | { readonly kind: "called-off"; readonly message: string; readonly saysCancelled?: true }
  /** The complete card is posted where people vote. */
  | { readonly kind: "posted"; readonly cardTs: string }
  /** The card was gone and is posted again elsewhere. Votes are opened from the new card. */
  | { readonly kind: "reposted"; readonly cardTs: string }
  /** Slack is down, and the pager has taken this call. */
  | { readonly kind: "paged"; readonly call: PagerCall }
  | { readonly kind: "page-failed"; readonly call: PagerCall; readonly failure: CallFailure }
  /** Somebody asks the bot to repeat the call that the pager has refused. */
  | { readonly kind: "page-again"; readonly by: Person }
  /** The requester's reminder is about to go to the pager. */
  | { readonly kind: "page-reminder"; readonly by: Person }
  | ({ readonly kind: "vote" } & VoteCast)
  | { readonly kind: "withdraw"; readonly by: Person }
  /** The incident that relaxed it may have changed. */
  | { readonly kind: "decided-again"; readonly decision: Decision }
  /** The expired groups of a voter may be fresh again. */
  | { readonly kind: "recount" }
  /** A passkey that signed one of its votes is gone. */
  | { readonly kind: "passkey-removed" }
  /** The groups whose approval it waits for are gone from the policy. */
  | { readonly kind: "groups-lost"; readonly message: string }
  /** It is time to notify these people, who can approve now. */
  | ({ readonly kind: "ring"; readonly version: number } & Escalation)
  /** These people, who can approve now, get a direct message. */
  | {
      readonly kind: "call";
      readonly version: number;
      readonly people: readonly PersonRef[];
      /** Its incident has become a P0 or P1. */
      readonly severity?: Severity;
      /** The requester reminds them. */
      readonly by?: Person;
    }
  /** Somebody says that they started, or stopped, reviewing the request. */
  | { readonly kind: "look"; readonly by: Person }
  | { readonly kind: "look-away"; readonly by: Person }
  /** An "I'm looking" mark timed out. */
  | { readonly kind: "look-over" }
  /** A permitted person lets exactly this version and digest run without its missing approvals. */
  | {
      readonly kind: "break-glass";
      readonly by: Person;
      readonly reason: string;
      readonly version: number;
      readonly digest: Digest;
      readonly startWithinMs: number;
      readonly throughFreezes: boolean;
    }
  | { readonly kind: "cancel"; readonly by: Person; readonly reason: string | null };

/** The events that the executor may send. */
export type ExecutorEvent =
  /** Time has passed: the request, its start deadline or its lease may have expired. */
  | { readonly kind: "tick" }
  /** Planned and decided again, with a different digest. The new version gets a new nonce. */
  | {
      readonly kind: "replanned";
      readonly plan: Plan;
      readonly requirement: Requirement | null;
      readonly rules: readonly string[];
      readonly policyDigest: Digest;
      readonly nonce: Nonce;
      /** The lines that changed, for those who voted. */
      readonly changed: readonly string[];
      /** Set if somebody reduced the request: the new invocation, and who did it. */
      readonly narrowed?: { readonly invocation: Invocation; readonly by: Person };
    }
  /** A runner claims it, with the freshly computed digest and the policy's current decision. */
  | {
      readonly kind: "claim";
      readonly runner: string;
      readonly leaseMs: number;
      readonly digest: Digest;
      readonly decision: Decision;
      /** Drift that does not change the meaning, for the audit log. */
      readonly drift: readonly string[];
      /**
       * Under break-glass: why its user has lost that right, or null if they still have it. If absent, break-glass does
       * not count.
       */
      readonly breakGlass?: Refusal | null;
      readonly as?: Person;
      readonly afterChange?: AfterChange;
      /** The changes that were just decided, where the same digest may stand for another pod or state. They replace the stored ones. */
      readonly changes?: Plan["changes"];
      /** The release as it is now. It replaces what is stored. */
      readonly applied?: PlannedRelease;
      /** What the writes affect now. It replaces what is stored. */
      readonly affected?: Partial<Pick<Plan, "affects" | "risks" | "highlights" | "notes" | "services">>;
      /** For a plan with an undo: the workload as the change will leave it, by the plan that was just made. */
      readonly left?: WorkloadState;
    }
  /** Approved, and not yet started for this reason. */
  | { readonly kind: "waits"; readonly message: string; readonly freeze?: HoldingFreeze | undefined }
  /** The request was approved, but its change is permanently refused. It ends, and nothing was written. */
  | { readonly kind: "abandoned"; readonly message: string }
  /** The goal of the plan with this digest is reached: it ends, and nothing was written. */
  | { readonly kind: "already-done"; readonly by: RequestId | null; readonly digest: Digest }
  /** `message`: what it waits for, if the card should show that. */
  | ({ readonly kind: "heartbeat"; readonly leaseMs: number; readonly message?: string } & Holder)
  /** A fault may pass. The holder does nothing more, and recovery goes on at `until`. No try follows `expiresAt`. */
  | ({ readonly kind: "held"; readonly why: string; readonly until: number; readonly expiresAt: number } & Holder)
  /** The next try of a held request is due, and waits for a halt to end. */
  | { readonly kind: "held-by-halt" }
  | ({ readonly kind: "step-recorded"; readonly step: StepRecord } & Holder)
  /** Changes that waited for an earlier write have had their dry run, and were decided again. */
  | ({ readonly kind: "previewed"; readonly planned: Pick<Plan, "changes" | "services"> } & Holder)
  | ({ readonly kind: "written-all" } & Holder)
  | ({
      readonly kind: "ended";
      readonly outcome: "done" | "failed" | "unconfirmed" | "unknown";
      readonly message: string;
      readonly facts?: EndFacts;
    } & Holder)
  /** A later request ends the watching of this one's result. */
  | { readonly kind: "supersede"; readonly verb: string; readonly request: RequestId }
  /** The holder is known to be dead and this runner replaces it, without waiting for the lease to expire. */
  | { readonly kind: "orphaned"; readonly runner: string }
  /** The holder is stopping and will do nothing more, so another runner may continue at once. */
  | ({ readonly kind: "handed-over" } & Holder)
  /** A runner takes over an interrupted execution, to check what was done. */
  | { readonly kind: "recovered"; readonly runner: string; readonly leaseMs: number };

export type EscalationLevel = 1 | 2 | 3;

/** The people whom an escalation level notifies. */
export interface Escalation {
  /** `turn`: a new stage has opened, and these people can approve it. */
  readonly ring: EscalationLevel | "turn";
  /** Mentioned, so their phones ring. */
  readonly mentioned: readonly PersonRef[];
  /** Named without a mention: they were pinged a moment ago, and their digest shows the request. */
  readonly named: readonly PersonRef[];
  /** `unknown`: the on-call schedule could not be read, so everybody who can approve is notified. */
  readonly why: "on-shift" | "can" | "unknown" | "escalation";
}

/** A person's eligibility now, not at the time of their vote. */
export interface Eligibility {
  /** Still a full member of the workspace. */
  readonly active: boolean;
  /** As in `Person`. */
  readonly slackAnswerAgeMs?: number;
  readonly groups: readonly GroupName[];
  /** The unverified ones among `groups`. They do not count for rules that require sign-in. */
  readonly weakGroups: readonly GroupName[];
  /** Expired groups, from a sign-in that is too old. They are not in `groups`, and count only for denying. */
  readonly lapsedGroups?: readonly GroupName[];
  /** The `weakGroups` that a new sign-in may confirm. */
  readonly unconfirmedGroups?: readonly GroupName[];
  /** The bot is still trying to renew the expired groups. */
  readonly isRenewing?: true;
  readonly assurance: Assurance;
  /** When the person last signed in; null if they never did. */
  readonly heardAt: number | null;
  /** All ids of the same human, including the current one. Absent if there is only one (`Person.alsoKnownAs`). */
  readonly alsoKnownAs?: readonly HumanId[];
  /** Groups delegated to the person, by the delegators' current membership. */
  readonly delegated?: readonly DelegatedRights[];
  /** The passkey that signed their vote, if it was removed since. */
  readonly removedKey?: string;
  /** A passkey is demanded, and the person has none. It says whom to ask: only a signature makes a vote count. */
  readonly lacksPasskey?: boolean | undefined;
}

export interface LifecycleContext {
  readonly now: number;
  /** The eligibility of all past voters and the current one. A voter missing here does not count (fail closed). */
  readonly eligibilities: ReadonlyMap<HumanId, Eligibility>;
  /** The kill switch. */
  readonly halted: boolean;
  /** Which halt is in force, if `halted`. Absent: the halt of all changes. */
  readonly halt?: HaltSetting;
}

export type Effect =
  | { readonly kind: "audit"; readonly event: AuditEvent }
  /** The same id twice is one job. */
  | { readonly kind: "schedule"; readonly job: JobKind; readonly id: string; readonly dueAt: number }
  /** The card is rendered again from the stored request. */
  | { readonly kind: "card" }
  | ({ readonly kind: "ask" } & Escalation)
  | {
      readonly kind: "tell";
      readonly recipients: readonly PersonRef[];
      readonly message: string;
      /** The lines of the plan that changed. They hold other people's text, so they are no part of the sentence. */
      readonly changed?: readonly string[];
    }
  | ({ readonly kind: "news" } & RequesterNews)
  | { readonly kind: "free-locks" };

/** Why an approved request has not started, for its requester. For a `delay`, the stored request says the rest. */
export type RequesterNews =
  { readonly about: "delay" } | { readonly about: "plan"; readonly changed: readonly string[] };

export interface Applied {
  /** Its revision is one more than before; store it by compare-and-set on the revision before. */
  readonly request: Request;
  /** In order; audit events are recorded in the same transaction as the request, before anything else happens. */
  readonly effects: readonly Effect[];
}

export type EventOfKind<K extends LifecycleEvent["kind"]> = Extract<LifecycleEvent, { kind: K }>;
