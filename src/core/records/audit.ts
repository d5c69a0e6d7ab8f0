// The event codes and record types of the audit log. Events are recorded before their effect.

import type { RequestId } from "../ids.ts";
import type { Digest } from "../json/digest.ts";
import type { JsonObject } from "../json/json.ts";
import type { Assurance, PersonRef } from "../person.ts";

/**
 * All event codes, each with a description. Everything is recorded except health checks, metrics and `help`. A test
 * checks that each code has a schema and an example in `src/audit/events/`.
 */
export const auditCodes = {
  "bot.started": "The bot started: version, policy, clusters.",
  "bot.stopped": "The bot stopped on purpose.",
  "policy.loaded": "A policy is in force from now on.",
  "policy.offered":
    "The configuration file holds another policy than the one in force; it rules once it is countersigned.",
  "cluster.accepted": "A cluster's name is bound to the cluster with this uid.",
  "cluster.changed": "A cluster was renamed, removed or moved to another environment: what it keeps, and what ends.",
  "cluster.replaced": "Another cluster answers under an accepted name. It takes no change until that is approved.",
  "read.batch": "Reads that were answered or refused since the last such record.",
  "deployment.rejected": "The bot rejects a waiting deployment that was not approved.",
  "statement.issued": "The bot signed the decision on a request of the approval service.",
  "report.posted": "The bot typed a command by itself, as an account, and posted the answer.",
  "run.started": "A run of a runbook or a schedule began.",
  "run.step": "A step of a run ended.",
  "run.confirmed": "Somebody answered a run's question.",
  "run.stopped": "Somebody stopped a run.",
  "run.ended": "A run ended, with what it could not undo.",
  "schedule.skipped": "A schedule did not act at one of its times.",
  "schedule.ended": "A schedule ended: by its date, by a person, or by another one.",
  "canary.step": "A step of a canary passed its check. The next weights are about to be written.",
  "canary.stopped": "Somebody stopped a canary.",
  "canary.passed": "The last step of a canary passed its check, so its weights stay.",
  "undo.intended":
    "The bot is about to undo a timed change, such as the fault of a drill, or one that made things worse.",
  "undo.delayed": "Such a change could not be undone yet. The bot keeps trying.",
  "undo.ended": "Such a change was undone and read back, or its undo ended without that.",
  "termination.intended":
    "The bot is about to stop the Argo CD sync, or delete the command's Job, of a request that has ended.",
  "termination.delayed": "Such a sync or Job could not be stopped yet. The bot keeps trying.",
  "termination.ended": "Such a sync or Job is over, and that was read back.",
  "incident.declared": "A person or an alert opened an incident.",
  "incident.changed": "An incident's state, severity, roles or settings changed, or an update was sent.",
  "incident.noted":
    "A note, a follow-up, a query, an alert or a join entered an incident's timeline. The audit channel gets no line.",
  "request.refused": "A command that would change something was refused before it became a request.",
  "request.dry-run": "A plan was made and shown, and nothing else.",
  "request.created": "A change was asked for, with its plan's digest.",
  "request.posted": "The request's card stands complete where people vote.",
  "request.replanned": "What would be done changed its meaning; votes are void.",
  "request.cancelled": "The request was taken back before it started.",
  "request.expired": "The request's time ran out.",
  "approvers.asked": "Those who can countersign were asked, besides by the card.",
  "pager.calling": "Slack is down, and the bot is about to call the pager about a request.",
  "pager.called": "The pager took that call, or failed to for the first time.",
  "look.started": "Somebody said that they are looking at a request.",
  "look.ended": "Somebody is not looking any more.",
  "delegation.made": "Somebody lent their own groups to somebody else for a while.",
  "delegation.ended": "A delegation was taken back before its time.",
  "vote.cast": "Somebody approved or denied.",
  "vote.refused": "A vote was refused.",
  "vote.withdrawn": "A vote was taken back.",
  "vote.voided": "Votes no longer count.",
  "request.approved": "The approvals are complete.",
  "request.denied": "The request ended by denial.",
  "breakglass.used": "A request runs without its missing approvals.",
  "breakglass.refused": "Somebody tried to run a request without its missing approvals, and was refused.",
  "review.given": "Somebody reviewed a use of break-glass.",
  "review.done": "A use of break-glass is reviewed.",
  "review.overdue": "A use of break-glass was not reviewed in time.",
  "execution.claimed": "A runner took the request for execution.",
  "execution.refused": "Execution was refused at the last check.",
  "write.intended": "The next call changes the world: recorded before it is sent.",
  "write.done": "The call succeeded.",
  "write.failed": "The call was refused or its outcome is unknown.",
  "pull-request.opened": "The request's commit is in a pull request. Nothing is changed yet.",
  "pull-request.updated": "The pull request was behind, and now has the approved change on a newer base.",
  "pull-request.queued": "The pull request is in the host's merge queue, which can merge it at any time.",
  "pull-request.dequeuing": "The request may not go on now, and the bot is about to take it out of the merge queue.",
  "pull-request.dequeued": "The pull request is no longer in the merge queue, and is not merged.",
  "pull-request.merged": "The pull request was merged, by the bot or by somebody else.",
  "pull-request.closing": "The request has ended, and the bot is about to close its pull request or delete its branch.",
  "pull-request.closed": "The pull request is not open, and its branch is deleted.",
  "execution.verified": "The result was read back.",
  "execution.stopping": "A person or a run asked to stop maintenance or batches of SQL. What is done stays.",
  "execution.ended": "The request's execution ended, with its outcome.",
  "execution.recovered": "An interrupted execution was looked up after a restart.",
  "output.saved": "The output of a request was saved for its requester: its size and digest, not its text.",
  "output.shown": "The requester asked for that output again, and it is about to be shown.",
  "grant.activated": "Access for a time is active, read back in the cluster.",
  "grant.extended": "Access for a time lasts longer, by an approved request.",
  "grant.handed-over": "Credentials of a grant are handed to its holder; they themselves are recorded nowhere.",
  "shell.confirmed": "The holder of a grant typed the code that a terminal showed. The code is recorded nowhere.",
  "shell.opened": "A recorded shell is to be opened: recorded before the call to the cluster.",
  "stream.admitted":
    "A stream into a pod was reported to the admission webhook, which allowed it. The webhook can't know its caller, so this does not prove that the stream was opened. Its content is recorded nowhere.",
  "shell.ended": "A recorded shell is over: why, and the size and SHA-256 of its recording.",
  "recording.handed-over": "The recording of a shell matches its hash, and is about to be sent to a person.",
  "recording.erased": "The time of a recording is over, and it is about to be deleted.",
  "grant.ending": "A grant is to be taken away: recorded before the first call.",
  "grant.ended": "A grant was read back as gone.",
  "setting.changed": "A setting of the bot changed, such as halt.",
  "freeze.ended": "A freeze that somebody set is over: its time has come.",
  "window.ended": "An upgrade window ended, and its report was posted.",
  "watch.started": "A watch began, or somebody changed it.",
  "watch.ended": "A watch ended.",
  "watch.muted": "Somebody muted a message of a watch, or ended the mute.",
  "campaign.started": "An access review began.",
  "campaign.decided": "A reviewer, or the deadline, decided to keep or revoke one item of an access review.",
  "campaign.item": "The outcome of one item of an access review. The audit channel gets no line.",
  "campaign.ended": "An access review ended.",
  "identity.begun": "Somebody asked for a link to sign in with.",
  "identity.linked": "A Slack account was linked to a subject of the identity provider.",
  "identity.relinked": "A subject moved from a Slack account that is no longer active to another one.",
  "identity.refreshed": "A linked person signed in again: claims and groups are as of now.",
  "identity.renewed": "A renewal with a refresh token found that a person's groups or claims had changed.",
  "identity.unrenewed": "A person's groups are no longer renewed, and their refresh token is erased.",
  "identity.unlinked": "A link ended.",
  "identity.proven": "A sign-in that is for one deed was used up for it: an approval, or the hand-over of credentials.",
  "identity.refused": "A step of a sign-in, or a link, was refused.",
  "web.entered": "Somebody opened a session of the web page.",
  "web.confirmed": "A passkey's signature or a fresh sign-in was used up for one action on the web page.",
  "web.refused": "The web page refused an entry, a confirmation, or a form from another site.",
  "passkey.enrolled": "An approved passkey was stored. From here on it signs for its owner.",
  "passkey.removed": "A passkey was removed. It never signs again.",
  "change.outside": "Somebody changed a watched object without the bot or the object's GitOps owner.",
  "post.altered": "A post of the bot was found edited or deleted by somebody else.",
  "log.pruned":
    "The words of old records and requests are to be removed, as retention has it: recorded and signed before.",
  "store.restored": "The store was restored from a backup, or has lost entries. It is the first entry after that.",
  "restore.accepted": "A person accepted a restore, so changes are allowed again.",
  "checkpoint.refused": "The log does not continue its last outside checkpoint: nothing is signed.",
} as const;

export type AuditCode = keyof typeof auditCodes;

/** An event as it is passed to the log, which adds the sequence number, time and hash chain. */
export interface AuditEvent {
  readonly code: AuditCode;
  /** ok: it happened; refused: it was stopped; failed: it was tried and went wrong. */
  readonly outcome: "ok" | "refused" | "failed";
  /** null for the bot itself. */
  readonly actor: AuditActor | null;
  readonly request: RequestId | null;
  readonly version: number | null;
  readonly digest: Digest | null;
  readonly channel: string | null;
  /** Details specific to the code, whose schema is defined with the code. Never holds secret values. */
  readonly details: JsonObject;
}

export interface AuditActor extends PersonRef {
  readonly teamId: string;
  readonly subject: string | null;
  readonly assurance: Assurance;
  /** Set if the person was known only from Slack's last answer. */
  readonly slackAnswerAgeMs?: number;
}

/** A record as the log keeps it. */
export interface AuditRecord extends AuditEvent {
  /** From 0, without gaps. */
  readonly seq: number;
  readonly at: number;
  /** The hash of the previous record. 64 zeros in the first one. */
  readonly previous: Digest;
  /** SHA-256 of the record's canonical JSON without this field. */
  readonly hash: Digest;
}

export interface AuditFilter {
  readonly request?: RequestId;
  /** Matches any of these requests. */
  readonly requests?: readonly RequestId[];
  readonly userId?: string;
  readonly code?: AuditCode;
  /** Matches any of these codes. */
  readonly codes?: readonly AuditCode[];
  readonly since?: number;
  readonly until?: number;
  readonly afterSeq?: number;
  readonly beforeSeq?: number;
  readonly limit: number;
}
