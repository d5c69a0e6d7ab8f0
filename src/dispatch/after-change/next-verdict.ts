// Decides when a finding becomes the verdict on the card, and how it refers to the previous verdict. Pure.

import type { ChangeVerdict } from "../../core/records/after-change.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { type CheckTiming, type Finding, withNote } from "./finding.ts";

interface VerdictContext extends CheckTiming {
  /** An automatic undo would still act on "Worse", so that verdict must last only while it is true. */
  readonly mayStillUndo?: boolean;
  /** A change may be the cause that the card does not name yet. */
  readonly hasNewSuspect?: boolean;
}

const troubleNote = "There was trouble for a while.";
const relapseNote = "The improvement did not last.";

/** The verdict to store now, or null if the card stays as it is. */
export function nextVerdict(shown: ChangeVerdict | undefined, found: Finding, moment: VerdictContext): Finding | null {
  if (found.kind === "worse") return showWorse(shown, found, moment);
  if (shown?.kind === "worse") return withdrawWorse(found, moment);
  if (found.kind === "mixed") return showMixed(shown, found, moment);
  if (found.isUnfixed) return showUnfixed(shown, found, moment);

  // From here on, the check has found no trouble.
  if (shown === undefined) return showFirst(found, moment);
  if (shown.isUnfixed) return withdrawUnfixed(found, moment);
  if (shown.kind === "mixed") return withdrawMixed(shown, found);
  if (shown.hadTrouble === true) return updateAfterTrouble(shown, found, moment);
  return updateCalmVerdict(shown, found, moment);
}

function showWorse(shown: ChangeVerdict | undefined, found: Finding, { isFinal }: VerdictContext): Finding | null {
  if (shown?.hasOtherCause === true) return null;
  return shown?.kind !== "worse" || isFinal ? found : null;
}

function withdrawWorse(found: Finding, { isFinal, mayStillUndo, hasNewSuspect }: VerdictContext): Finding | null {
  // Missing data does not take back what was seen.
  if (found.kind === "unknown") return null;

  const mustBeCurrent = isFinal || mayStillUndo === true || hasNewSuspect;
  if (!mustBeCurrent) return null;

  if (found.kind === "mixed" || found.isUnfixed) return found;
  return afterTrouble(found, "It was worse for a while.");
}

function showMixed(shown: ChangeVerdict | undefined, found: Finding, moment: VerdictContext): Finding | null {
  const next: Finding = shown?.hasOtherCause === true ? { ...found, hasOtherCause: true } : found;
  if (moment.isFinal || moment.hasNewSuspect) return next;

  const isShownAlready =
    shown?.kind === "mixed" && shown.isOutage === next.isOutage && shown.hasOtherCause === next.hasOtherCause;
  return isShownAlready ? null : next;
}

function showUnfixed(shown: ChangeVerdict | undefined, found: Finding, { isFinal }: VerdictContext): Finding | null {
  if (shown?.kind === "better") return withNote(found, relapseNote);

  const isKnownTrouble = shown?.isUnfixed || shown?.hasOtherCause;
  return isKnownTrouble && !isFinal ? null : found;
}

/** Before the end of the window, only an improvement that has held is worth a line. */
function showFirst(found: Finding, { isFinal, endedAt, now, windowMs, state }: VerdictContext): Finding | null {
  if (isFinal) return found;

  const hasHeld = state === "done" && endedAt !== null && now - endedAt >= Math.min(minuteMs, windowMs / 4);
  return found.kind === "better" && hasHeld ? found : null;
}

function withdrawUnfixed(found: Finding, { isFinal }: VerdictContext): Finding | null {
  const isFixed = found.kind === "better" || (isFinal && found.kind === "same");
  return isFixed ? found : null;
}

function withdrawMixed(shown: ChangeVerdict, found: Finding): Finding | null {
  const isOutageOver = shown.isOutage === true && found.isUnread !== true;
  return found.kind !== "unknown" || isOutageOver ? afterTrouble(found, troubleNote) : null;
}

function updateAfterTrouble(shown: ChangeVerdict, found: Finding, { isFinal }: VerdictContext): Finding | null {
  const hasBecomeKnown = shown.kind === "unknown" && found.kind !== "unknown";
  return isFinal || hasBecomeKnown ? afterTrouble(found, troubleNote) : null;
}

/** After one correction the card waits for the final verdict, because people distrust a card that keeps changing. */
function updateCalmVerdict(shown: ChangeVerdict, found: Finding, { isFinal }: VerdictContext): Finding | null {
  if (isFinal) return found;
  return shown.kind === "better" && found.kind === "same" ? withNote(found, relapseNote) : null;
}

/** Rewords "No change", which would not be true of the whole window. */
function afterTrouble(found: Finding, note: string): Finding {
  const reword = (text: string): string =>
    text.replace(/^No change/, "As before again").replace(/^No harm seen/, "Well again");
  return { ...withNote({ ...found, says: reword(found.says), brief: reword(found.brief) }, note), hadTrouble: true };
}

export function toVerdict(found: Finding, shown: ChangeVerdict | undefined, at: number): ChangeVerdict {
  const { isUnread: _isUnread, observed: _observed, isByTraffic: _isByTraffic, ...rest } = found;
  return { isOnCard: true, servers: [], isChangedSince: shown?.isChangedSince === true, ...rest, at };
}
