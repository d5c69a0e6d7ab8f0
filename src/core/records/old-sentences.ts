// Reads facts from the sentences of records that releases up to 0.2.0 stored without fields for them.
// These patterns match the wording of those releases. Don't change them when a message is reworded.

import type { SqlFindings, SqlInput } from "../sql/input.ts";
import type { EntryFacts, TimelineEntry } from "./incident.ts";
import type { LookupLine } from "./request-context.ts";
import type { RestoredRevision, RollbackTitle } from "./restored.ts";
import type { EndFacts } from "./types/end-facts.ts";

export function readOldEndFacts(says: string): EndFacts {
  return {
    hasWarning: says.includes("Warning: "),
    isReadBackMissing: says.startsWith("Not confirmed"),
    stopsJob: says.includes("Its Job is being deleted."),
    ...(says.startsWith("watching ended") && { watchEndedBy: "cancel" }),
    ...(says.startsWith("superseded") && { watchEndedBy: "later-request" }),
  };
}

/** `schema.name()`, where each part may be quoted. */
const leadingFunction = /^(?:\w+|(?:"[^"]*")+)\.(?:\w+|(?:"[^"]*")+)(?=\(\))/;

export function readOldSqlFindings({ effects = [], hiddenCode = [], locks = [] }: Partial<SqlInput>): SqlFindings {
  return {
    hasTriggers: effects.some((line) => line.startsWith("Trigger ")),
    hasRowSecurity: effects.some((line) => line.startsWith("Row security on ")),
    hiddenFunctions: hiddenCode.flatMap((line) => leadingFunction.exec(line)?.map((name) => ({ line, name })) ?? []),
    rowLocks: locks.filter((line) => line.endsWith("same rows")),
  };
}

export function readOldEntryFacts({ text }: Pick<TimelineEntry, "text">): EntryFacts {
  const fix = / (?:marked it as mitigated|resolved it after [^:]+): (.+)/s.exec(text)?.[1];
  return {
    isResponseMissed: text.startsWith("Nobody leads"),
    ...(fix !== undefined && { fix }),
    ...(text.startsWith("Diagnosis:") && { isDiagnosis: true }),
  };
}

export const readOldFailedStep = (says: string): string | null => /^Step “(.+?)” failed: /s.exec(says)?.[1] ?? null;

export const isOldHealthLine = ({ text }: LookupLine): boolean => text[0] === "Health: ";

export const readOldRunId = (answer: string): string | undefined => /^Started run (\d+)\.$/.exec(answer)?.[1];

export const isOldStateSentence = (says: string, state: string): boolean => says.startsWith(state);

export const isOldReleaseMark = (says: string): boolean => /^(?:revision|release)(?: \d+)?$/.test(says);

export const readOldProblemSubject = (title: string): string | undefined => /^(.+?): ./.exec(title)?.[1];

export function readOldRollback(title: string): RollbackTitle | undefined {
  const [, subject, from, to, images = ""] = /^Roll back (.+) from revision (\d+) to (\d+) \((.+)\)$/.exec(title) ?? [];
  return subject === undefined ? undefined : { subject, from: Number(from), to: Number(to), images };
}

export const readOldOtherLines = (
  lines: readonly string[],
  { revision, object }: RestoredRevision,
): readonly string[] => lines.filter((line) => !line.includes(` revision ${revision} of ${object.name}: `));

export const isOldMergeReport = (says: string, number: number): boolean =>
  says.includes(` merged pull request #${number} into `);

export const readOldApprovalCount = (needs: string): number =>
  [...needs.matchAll(/\b(\d+) of /g)].reduce((sum, [, count]) => sum + Number(count), 0);

export const readOldIsReadBack = (says: string): boolean => !says.endsWith("What it changed was not read back.");

export const readOldIsManualFreeze = (says: string): boolean => / \(frozen by .+, until [\d-]+ [\d:]+ UTC\)/.test(says);
