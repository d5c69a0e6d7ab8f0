// Renders the buttons that request what may follow a change: keeping it, or undoing it.

import { commitAgainButtons, leavesCommit } from "../../changes/render/stopped-commit.ts";
import type { Button, Part } from "../../core/messages/message.ts";
import { isPartlyWritten } from "../../core/records/applied-progress.ts";
import { isOver, type Request } from "../../core/records/request.ts";
import { visible } from "../../core/text/visible.ts";

export const hasEndButtons = (request: Request, undoCommand: string | null): boolean =>
  isOver(request) && request.execution !== null && (undoCommand !== null || releaseButtons(request).length > 0);

export const endButtons = (request: Request, undoCommand: string | null): readonly Button[] => [
  ...commitAgainButtons(request),
  ...offerButtons(request),
  ...releaseButtons(request),
  ...(undoCommand === null ? [] : [planUndoButton(request, undoCommand)]),
];

/** What a release has left to do: the writes that were not sent, or the deletion of what its file no longer has. */
function releaseButtons(request: Request): readonly Button[] {
  const { id, state, plan } = request;
  if (isOver(request) && isPartlyWritten(request))
    return [{ action: "run-command", label: "Try the rest", value: `apply --continue ${id}` }];

  const value = state === "done" ? plan.applied?.deleteAbsent : undefined;
  return value === undefined ? [] : [{ action: "run-command", label: "Delete what left the file", value }];
}

const planUndoButton = (request: Request, value: string): Button => ({
  action: "run-command",
  label: leavesCommit(request) ? "Plan the revert" : "Plan the undo",
  value,
});

export function reminderParts(request: Request): readonly Part[] {
  const reminder = request.plan.offer?.reminder;
  if (reminder === undefined || offerButtons(request).length === 0) return [];
  return [{ kind: "text", icon: "warn", text: [visible(reminder)] }];
}

/** The button makes a change permanent, so it is hidden if the change failed or the bot is undoing it. */
export function offerButtons({ plan: { offer }, state, autoUndo }: Request): readonly Button[] {
  const isUndone = ["requested", "held", "undone"].includes(autoUndo?.state ?? "");
  const isOffered = state === "done" || (state === "pending" && offer?.reminder === undefined);
  if (offer === undefined || isUndone || !isOffered) return [];
  return [{ action: "run-command", label: offer.label, value: offer.command }];
}
