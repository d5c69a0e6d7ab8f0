// How one kind of record is told: as it went, and as it did not.

import type { Text } from "../../core/messages/message.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import type { Names } from "./say.ts";

/** A sentence without its full stop, beginning with a small letter where that is no name. */
export type Tell = (record: AuditRecord, names: Names) => Text;

export interface Telling {
  readonly did: Tell;
  /** Of a record that is refused or failed: the whole sentence, or how it begins before what the bot said about it. */
  readonly not: Tell | string;
}
