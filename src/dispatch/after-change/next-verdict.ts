// Decides when a finding becomes the verdict on the card, and how it refers to the previous verdict. Pure.

import type { ChangeVerdict } from "../../core/records/after-change.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { type CheckTiming, type Finding, unknownFinding, withNote } from "./finding.ts";

interface VerdictContext extends CheckTiming {
  /** An automatic undo would still act on "Worse", so that verdict must last only while it is true. */
  readonly mayStillUndo?: boolean;
  /** A change may be the cause that the card does not name yet. */
  readonly hasNewSuspect?: boolean;
}

/** The verdict to store now, or null if the card stays as it is. */
export function nextVerdict(shown: ChangeVerdict | undefined, found: Finding, moment: VerdictContext): Finding | null {
  const { isFinal, mayStillUndo, hasNewSuspect } = moment;
  if (found.kind === "worse" && shown?.hasOtherCause === true) return null;
  if (found.kind === "worse") return shown?.kind !== "worse" || isFinal ? found : null;
  if (shown?.kind === "worse") {
    // Missing data does not take back what was seen.
    if (found.kind === "unknown" || (!isFinal && mayStillUndo !== true && !hasNewSuspect)) return null;
    return found.kind === "mixed" || found.isUnfixed ? found : afterTrouble(found, "It was worse for a while.");
  }
  if (found.kind === "mixed") {
    const next: Finding = shown?.hasOtherCause === true ? { ...found, hasOtherCause: true } : found;
    const isSame =
      shown?.kind === "mixed" && shown.isOutage === next.isOutage && shown.hasOtherCause === next.hasOtherCause;
    return isSame && !isFinal && !hasNewSuspect ? null : next;
  }
  if (found.isUnfixed && shown?.kind === "better") return withNote(found, "The improvement did not last.");
  if (found.isUnfixed) return (shown?.isUnfixed || shown?.hasOtherCause) && !isFinal ? null : found;
  if (shown?.isUnfixed) return found.kind === "better" || (isFinal && found.kind === "same") ? found : null;
  if (shown?.kind === "mixed") {
    const isOver = found.kind !== "unknown" || (shown.isOutage === true && found.isUnread !== true);
    return isOver ? afterTrouble(found, troubleNote) : null;
  }
  if (shown?.hadTrouble === true)
    return isFinal || (shown.kind === "unknown" && found.kind !== "unknown") ? afterTrouble(found, troubleNote) : null;
  if (isFinal) return found;
  if (shown?.kind === "better") return found.kind === "same" ? withNote(found, "The improvement did not last.") : null;
  const { endedAt, now, windowMs, state } = moment;
  const hasHeld = state === "done" && endedAt !== null && now - endedAt >= Math.min(minuteMs, windowMs / 4);
  // After one correction the card waits for the final verdict, because people distrust a card that keeps changing.
  return shown === undefined && found.kind === "better" && hasHeld ? found : null;
}

const troubleNote = "There was trouble for a while.";

/** Rewords "No change", which would not be true of the whole window. */
function afterTrouble(found: Finding, note: string): Finding {
  const reword = (text: string): string =>
    text.replace(/^No change/, "As before again").replace(/^No harm seen/, "Well again");
  return { ...withNote({ ...found, says: reword(found.says), brief: reword(found.brief) }, note), hadTrouble: true };
}

/** Keeps the verdict after somebody else's change, because what was observed before it is still true. */
export function verdictAfterLaterChange(shown: ChangeVerdict | undefined): Finding {
  return shown === undefined
    ? unknownFinding("it was changed again meanwhile")
    : withNote(shown, "It was changed again since.");
}
