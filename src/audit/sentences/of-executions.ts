// Sentences for the audit events of executions, their writes, break-glass and its reviews.

import { textAt } from "../../core/json/json.ts";
import { code, type Text } from "../../core/messages/message.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import { readOldIsReadBack } from "../../core/records/old-sentences.ts";
import type { RequestState } from "../../core/records/request-states.ts";
import { quoted, recordedMessage, say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

/** The verb for a write, by its recorded message. */
const writeVerbs: ReadonlyMap<string, string> = new Map([
  ["Deleted", "deleted"],
  ["started", "started"],
]);

export const statePhrases: Readonly<Record<RequestState, string>> = {
  planned: "is waiting for approvals",
  pending: "is waiting for approvals",
  approved: "is approved but has not started",
  executing: "is running",
  verifying: "was applied, and its result is being checked",
  done: "was done",
  failed: "failed",
  unconfirmed: "was applied, but its result could not be confirmed",
  unknown: "was interrupted, and a person must look",
  superseded: "was replaced by another change before its result was checked",
  denied: "was denied",
  expired: "expired",
  cancelled: "was cancelled",
};

export const recordedState = (record: AuditRecord): RequestState | null => {
  const state = textAt(record.details, "state");
  return Object.hasOwn(statePhrases, state) ? (state as RequestState) : null;
};

function endedClause(record: AuditRecord): Text {
  const state = recordedState(record);
  const message = recordedMessage(record.details);
  if (record.details.alreadyDoneBy !== undefined) return [`it was ${message}`];
  const clause = `it ${state === null ? "ended" : statePhrases[state]}`;
  return [state === "done" || message === "" ? clause : `${clause}: ${message}`];
}

const object = (record: AuditRecord) => code(textAt(record.details, "object"));
const reviewVerdict = ({ details }: AuditRecord) =>
  (details.choice ?? details.state) === "ok" ? "was right" : "was not right";

function intendedVerb({ details }: AuditRecord): string {
  if (details.transaction !== undefined) return "commit";
  if (details.argv !== undefined || details.statement !== undefined) return "send";
  return details.method === "DELETE" ? "delete" : "change";
}

function failedWriteClause(record: AuditRecord): Text {
  const why = recordedMessage(record.details);
  if (record.details.known !== "not-written") return say`it is not known whether ${object(record)} changed: ${why}`;
  if (record.details.state === "refused") return say`the change of ${object(record)} was refused: ${why}`;
  return say`${object(record)} was not changed: ${why}`;
}

const pullRequestTemplate: SentenceTemplate = {
  did: (record) => say`${object(record)}: ${recordedMessage(record.details)}`,
  not: "a call to the Git host went wrong",
};

export const executionSentences = {
  "execution.claimed": { did: () => ["it starts"], not: "it could not start" },
  "execution.refused": { did: () => ["it was stopped before it ran"], not: "it was stopped before it ran" },
  "write.intended": {
    did: (record) => say`the bot is about to ${intendedVerb(record)} ${object(record)}`,
    not: (record) => say`the bot did not change ${object(record)}: ${recordedMessage(record.details)}`,
  },
  "write.done": {
    did: (record) => say`the bot ${writeVerbs.get(recordedMessage(record.details)) ?? "changed"} ${object(record)}`,
    not: "a change went wrong",
  },
  "write.failed": {
    did: (record) => say`the change of ${object(record)} went wrong`,
    not: failedWriteClause,
  },
  "pull-request.opened": pullRequestTemplate,
  "pull-request.updated": pullRequestTemplate,
  "pull-request.queued": pullRequestTemplate,
  "pull-request.dequeuing": pullRequestTemplate,
  "pull-request.dequeued": pullRequestTemplate,
  "pull-request.merged": pullRequestTemplate,
  "pull-request.closing": pullRequestTemplate,
  "pull-request.closed": pullRequestTemplate,
  "execution.verified": {
    did: ({ details }) => {
      const recorded = recordedMessage(details);
      const isReadBack = details.isReadBack ?? readOldIsReadBack(textAt(details, "says"));
      if (!isReadBack) return [recorded];
      return [recorded === "" ? "its result is as planned" : `its result was checked: ${recorded}`];
    },
    not: "its result is not as planned",
  },
  "execution.stopping": {
    did: (record, names) => say`${names.actor(record)} asked to stop it${quoted(record.details.reason)}`,
    not: "it could not be stopped",
  },
  "execution.ended": { did: endedClause, not: endedClause },
  "execution.recovered": {
    did: ({ details }) => [`after an interruption the bot checked its state: ${textAt(details, "evidence")}`],
    not: "it was interrupted",
  },
  "breakglass.used": {
    did: (record, names) =>
      say`${names.actor(record)} used break-glass to go without ${textAt(record.details, "skipped")}${quoted(record.details.reason)}`,
    not: "break-glass was refused",
  },
  "breakglass.refused": {
    did: (record, names) => say`${names.actor(record)} was refused break-glass`,
    not: (record, names) => say`${names.actor(record)} was refused break-glass: ${recordedMessage(record.details)}`,
  },
  "statement.issued": {
    did: ({ details }, names) => {
      const signed = `the bot signed a statement for ${textAt(details, "caller")}: ${textAt(details, "decision")}`;
      const isVoted = details.decision === "approved" || details.decision === "denied";
      return isVoted ? say`${signed} by ${names.all(details.voters)}` : [signed];
    },
    not: "no statement was signed",
  },
  "review.given": {
    did: (record, names) =>
      say`${names.actor(record)} reviewed the break-glass: it ${reviewVerdict(record)}${quoted(record.details.reason)}`,
    not: (record, names) => say`${names.actor(record)}'s review was refused: ${recordedMessage(record.details)}`,
  },
  "review.done": {
    did: (record, names) =>
      say`the break-glass is reviewed by ${names.all(record.details.reviewers)}: it ${reviewVerdict(record)}`,
    not: "the break-glass is not reviewed",
  },
  "review.overdue": {
    did: () => ["the review of the break-glass is overdue"],
    not: ({ details }, names) =>
      say`the break-glass of ${names.of(textAt(details, "usedBy"))} was not reviewed in time: ${recordedMessage(details)}`,
  },
} as const satisfies Record<string, SentenceTemplate>;
