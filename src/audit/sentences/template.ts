// The type of the sentence templates for one audit event code: one for success and one for failure.

import type { Text } from "../../core/messages/message.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import type { Names } from "./phrases.ts";

/** A sentence without its full stop, starting in lower case unless it starts with a name. */
export type FormatClause = (record: AuditRecord, names: Names) => Text;

export interface SentenceTemplate {
  readonly did: FormatClause;
  /** For a refused or failed record: the whole sentence, or the text that goes before the recorded message. */
  readonly not: FormatClause | string;
}
