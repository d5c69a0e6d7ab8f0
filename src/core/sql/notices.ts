// What a server said beside its results, and the sentence about its warnings that a channel may see.

import { counted } from "../text/plural.ts";
import type { SqlInput } from "./input.ts";

export interface SqlNotices {
  /** As psql prints them. They may quote values, so they are for a requester who may read, and only once redacted. */
  readonly lines: readonly string[];
  /** Of all warnings, also those that `lines` had no room for. */
  readonly warnings: number;
  /** What the known ones among them mean. */
  readonly meanings: readonly string[];
  /** `lines` lacks the text of a warning, which may quote hidden columns. */
  readonly hasWithheldWarning?: true;
}

/** An error or a notice can quote any row, and in an undo a saved one. A denial of reads does not refuse a named write without rows. */
export function maySeeMessages({ name, kind, otherKinds = [], savedRows }: SqlInput): boolean {
  return savedRows === undefined && (name === undefined || kind === "ddl" || otherKinds.includes("read"));
}

/** Empty without a warning. It holds no word of the server. */
export function formatWarnings({ warnings, meanings }: SqlNotices): string {
  if (warnings === 0) return "";
  const meaning = meanings.length === 0 ? ", so it may not have done all that was asked" : `: ${meanings.join("; ")}`;
  return `Warning: the database sent ${counted(warnings, "warning")}${meaning}.`;
}
