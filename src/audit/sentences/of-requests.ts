// Sentences for the audit events of requests and votes.

import { type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { code } from "../../core/messages/message.ts";
import type { RefusalCode } from "../../core/refusal-codes.ts";
import { lowerFirst, quoted, recordedMessage, renderTimeDetail, say } from "./phrases.ts";
import type { FormatClause, SentenceTemplate } from "./template.ts";

const voteWord = (choice: string) => (choice === "deny" ? "denial" : "approval");

const webPhrases: ReadonlyMap<string, string> = new Map([
  ["cookie", ", on the web page"],
  ["sign-in", ", on the web page after a fresh sign-in"],
  ["passkey", ", on the web page with a passkey"],
]);

const webPhrase = (details: JsonObject): string => webPhrases.get(textAt(details, "webProof")) ?? "";

const deniedClause: FormatClause = ({ details }, names) => {
  const deniers = names.all(details.deniers);
  return say`${deniers.length === 0 ? "it" : deniers} ${deniers.length === 0 ? "was denied" : "denied it"}${quoted(details.reason)}`;
};

/** Refusals that are caused by a mistyped command, and not by missing permission. */
const typoRefusals: readonly string[] = [
  "no-such-verb",
  "missing-argument",
  "bad-argument",
  "unknown-flag",
  "too-many-words",
  "unclosed-quote",
  "no-such-cluster",
  "no-such-kind",
  "no-such-namespace",
  "no-such-target",
  "no-such-revision",
  "ambiguous-target",
  "wrong-kind",
] satisfies readonly RefusalCode[];

export const requestSentences = {
  "request.refused": {
    did: (record, names) => say`${names.actor(record)} was refused ${code(textAt(record.details, "command"))}`,
    not(record, names) {
      const { details } = record;
      const phrase = typoRefusals.includes(textAt(details, "refusal")) ? "mistyped" : "was refused";
      return say`${names.actor(record)} ${phrase} ${code(textAt(details, "command"))}: ${recordedMessage(details)}`;
    },
  },
  "request.dry-run": {
    did: (record, names) => say`${names.actor(record)} did a dry run: ${textAt(record.details, "title")}`,
    not: (record, names) =>
      say`${names.actor(record)} got no plan of ${code(textAt(record.details, "command"))}: ${recordedMessage(record.details)}`,
  },
  "request.created": {
    did: (record, names) => {
      const { details } = record;
      const needs = textAt(details, "needs");
      const requestClause = say`${names.actor(record)} asked to ${lowerFirst(textAt(details, "title"))}${quoted(details.reason)}${webPhrase(details)}`;
      return say`${requestClause}, which ${needs === "" ? "needs no approval" : `needs ${needs}`}`;
    },
    not: "it could not be requested",
  },
  "request.posted": {
    did: ({ details }) => [details.reposted === true ? "its card was deleted and posted again" : "its card is posted"],
    not: "its card could not be posted",
  },
  "request.replanned": {
    did: ({ details }) => [`${textAt(details, "says") || "the change is different"}, so it needs new approvals`],
    not: "it could not be planned again",
  },
  "request.cancelled": {
    did: (record, names) => say`${names.actor(record)} cancelled it${quoted(record.details.reason)}`,
    not: (record, names) => say`${names.actor(record)} could not cancel it: ${recordedMessage(record.details)}`,
  },
  "request.expired": {
    did: ({ details }) => {
      const waited = textAt(details, "waited");
      return [`it expired${waited === "" ? "" : ` while it waited for ${waited}`}`];
    },
    not: "it expired",
  },
  "request.approved": {
    did: ({ details }, names) =>
      listAt(details, "approvers").length === 0
        ? [
            details.approvedIn === undefined
              ? "it needs no more approvals"
              : `it is ${details.isUndo === true ? "the undo" : "a step"} of ${textAt(details, "approvedIn")}, ${details.isByBreakGlass === true ? "which break-glass started" : "and was approved there"}`,
          ]
        : say`it has all its approvals, from ${names.all(details.approvers)}`,
    not: "its approvals are not complete",
  },
  "request.denied": { did: deniedClause, not: deniedClause },
  "vote.cast": {
    did: (record, names) => {
      const { details } = record;
      const phrase = webPhrase(details) || (details.stepUp === undefined ? "" : ", after a fresh sign-in");
      return say`${names.actor(record)} ${details.choice === "deny" ? "denied" : "approved"} it${quoted(details.reason)}${phrase}`;
    },
    not: "a vote was refused",
  },
  "vote.refused": {
    did: (record, names) => say`a vote of ${names.actor(record)} was refused`,
    not: (record, names) =>
      say`${names.actor(record)}'s ${voteWord(textAt(record.details, "choice"))} was refused: ${recordedMessage(record.details)}`,
  },
  "vote.withdrawn": {
    did: (record, names) => say`${names.actor(record)} withdrew the ${voteWord(textAt(record.details, "choice"))}`,
    not: (record, names) => say`${names.actor(record)} could not withdraw a vote: ${recordedMessage(record.details)}`,
  },
  "vote.voided": {
    did: ({ details }, names) =>
      say`the vote of ${names.all(details.votes)} no longer counts: ${textAt(details, "why")}`,
    not: ({ details }, names) =>
      say`the vote of ${names.all(details.votes)} no longer counts (${textAt(details, "why")}): ${recordedMessage(details)}`,
  },
  "pager.calling": {
    did: () => ["Slack does not answer, so the bot calls the pager"],
    not: "the bot could not call the pager",
  },
  "pager.called": {
    did: ({ details }) => [
      details.about === "break-glass" ? "the pager was told of break-glass" : "the approvers were called by the pager",
    ],
    not: "the pager did not take the call",
  },
  "approvers.asked": {
    did(record, names) {
      const { details } = record;
      if (details.why === "reminder") return say`${names.actor(record)} reminded ${names.all(details.asked)} of it`;
      return listAt(details, "asked").length === 0
        ? ["the approvals channel was told that it waits"]
        : say`${names.all(details.asked)} ${listAt(details, "asked").length === 1 ? "was" : "were"} asked to approve it`;
    },
    not: "not everybody who can approve could be asked",
  },
  "look.started": {
    did: (record, names) =>
      say`${names.actor(record)} is looking at it, until ${renderTimeDetail(record.details, "until")}`,
    not: (record, names) =>
      say`${names.actor(record)} could not say that they look at it: ${recordedMessage(record.details)}`,
  },
  "look.ended": {
    did: ({ details }, names) => say`${names.of(textAt(details, "userId"))} stopped looking at it`,
    not: "nobody stopped looking at it",
  },
} as const satisfies Record<string, SentenceTemplate>;
