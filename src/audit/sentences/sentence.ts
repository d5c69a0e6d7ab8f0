// Turns an audit record into one plain sentence.

import type { Span, Text } from "../../core/messages/message.ts";
import type { AuditCode, AuditRecord } from "../../core/records/audit.ts";
import { capitalize } from "../../core/text/capitalize.ts";
import { visible } from "../../core/text/visible.ts";
import { accessReviewSentences } from "./of-access-reviews.ts";
import { botSentences } from "./of-bot.ts";
import { canarySentences } from "./of-canaries.ts";
import { executionSentences } from "./of-executions.ts";
import { incidentSentences } from "./of-incidents.ts";
import { outputSentences } from "./of-outputs.ts";
import { peopleSentences } from "./of-people.ts";
import { recordingSentences } from "./of-recordings.ts";
import { requestSentences } from "./of-requests.ts";
import { runSentences } from "./of-runs.ts";
import { shellStartSentences } from "./of-shell-starts.ts";
import { subscriptionSentences } from "./of-subscriptions.ts";
import { terminationSentences } from "./of-terminations.ts";
import { undoSentences } from "./of-undos.ts";
import { type Names, recordedMessage, say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

/** The type makes a missing code a compile error. */
const templates: Readonly<Record<AuditCode, SentenceTemplate>> = {
  ...botSentences,
  ...runSentences,
  ...incidentSentences,
  ...canarySentences,
  ...subscriptionSentences,
  ...undoSentences,
  ...terminationSentences,
  ...requestSentences,
  ...shellStartSentences,
  ...executionSentences,
  ...outputSentences,
  ...recordingSentences,
  ...peopleSentences,
  ...accessReviewSentences,
};

/** Returns the sentence without its full stop, so that it can be part of another. */
export function renderClause(record: AuditRecord, names: Names): Text {
  // An exported log may come from a newer version.
  if (!Object.hasOwn(templates, record.code)) return [record.code];
  const { did, not } = templates[record.code];
  if (record.outcome === "ok") return did(record, names);
  if (typeof not !== "string") return not(record, names);
  const message = recordedMessage(record.details);
  return [message === "" ? not : `${not}: ${message}`];
}

/** Capitalizes and ends the clause. Control characters in other people's text can't hide or reorder anything. */
export function sentence(clause: Text): Text {
  const [first, ...rest] = clause.map(escapeControls);
  const capitalized = typeof first === "string" ? capitalize(first) : first;
  const last = clause.at(-1);
  const isEnded = typeof last === "string" && /[.!?]$/.test(last);
  return say`${capitalized ?? ""}${rest}${isEnded ? "" : "."}`;
}

function escapeControls(span: Span): Span {
  if (typeof span === "string") return visible(span);
  return span.kind === "bold" || span.kind === "code" ? { ...span, text: visible(span.text) } : span;
}
