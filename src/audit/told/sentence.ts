// Turns an audit record into one plain sentence.

import type { Span, Text } from "../../core/messages/message.ts";
import type { AuditCode, AuditRecord } from "../../core/records/audit.ts";
import { visible } from "../../core/text/visible.ts";
import { botTellings } from "./of-bot.ts";
import { campaignTellings } from "./of-campaigns.ts";
import { canaryTellings } from "./of-canaries.ts";
import { executionTellings } from "./of-executions.ts";
import { incidentTellings } from "./of-incidents.ts";
import { peopleTellings } from "./of-people.ts";
import { requestTellings } from "./of-requests.ts";
import { runTellings } from "./of-runs.ts";
import { terminationTellings } from "./of-terminations.ts";
import { undoTellings } from "./of-undos.ts";
import { type Names, saidIn, say } from "./say.ts";
import type { Telling } from "./telling.ts";

/** A code that is missing here does not compile. */
const tellings: Readonly<Record<AuditCode, Telling>> = {
  ...botTellings,
  ...runTellings,
  ...incidentTellings,
  ...canaryTellings,
  ...undoTellings,
  ...terminationTellings,
  ...requestTellings,
  ...executionTellings,
  ...peopleTellings,
  ...campaignTellings,
};

/** Without its full stop, so that it can stand within another. */
export function clauseOf(record: AuditRecord, names: Names): Text {
  // An exported log may come from a newer version.
  if (!Object.hasOwn(tellings, record.code)) return [record.code];
  const { did, not } = tellings[record.code];
  if (record.outcome === "ok") return did(record, names);
  if (typeof not !== "string") return not(record, names);
  const says = saidIn(record.details);
  return [says === "" ? not : `${not}: ${says}`];
}

/** Capitalizes and ends the clause. Control characters in other people's text can't hide or reorder anything. */
export function sentence(clause: Text): Text {
  const [first, ...rest] = clause.map(shown);
  const begun = typeof first === "string" ? `${first.slice(0, 1).toUpperCase()}${first.slice(1)}` : first;
  const last = clause.at(-1);
  const isEnded = typeof last === "string" && /[.!?]$/.test(last);
  return say`${begun ?? ""}${rest}${isEnded ? "" : "."}`;
}

function shown(span: Span): Span {
  if (typeof span === "string") return visible(span);
  return span.kind === "bold" || span.kind === "code" ? { ...span, text: visible(span.text) } : span;
}
