// Defines what `changes` has found, before it is rendered.

import type { SeenChanges } from "../../../core/ports/recent-changes.ts";
import type { Period } from "../../../core/time/period.ts";
import type { BotChanges } from "./bot-changes.ts";

export interface Facts {
  readonly where: string;
  readonly period: Period;
  /** The flags that ask `audit` about the same period. */
  readonly periodFlags: readonly string[];
  /** Whether the person gave the period. */
  readonly isTyped: boolean;
  readonly seen: SeenChanges;
  readonly own: BotChanges;
  /** The answer spans namespaces, so names are shown with theirs. */
  readonly isWide: boolean;
  /** Releases from before the bot began to watch were read from the target's revisions. */
  readonly hasRevisions: boolean;
  /** The word that finds the target in the audit log, or "". */
  readonly auditFilter: string;
}
