// Chooses the buttons of a request's card by the request's state.

import { cancelButton, stepOfferButtons } from "../../changes/kinds/buttons.ts";
import { kindOfPlan } from "../../changes/kinds/index.ts";
import { mayStillUndo } from "../../changes/render/auto-undo.ts";
import { remindButtons, voteButtons } from "../../changes/render/review.ts";
import type { Button, Part } from "../../core/messages/message.ts";
import type { Progress } from "../../core/ports/clusters.ts";
import { isBetweenWrites, isHeld, isHeldBetweenCalls } from "../../core/records/applied-progress.ts";
import { activeVotes, type Request } from "../../core/records/request.ts";
import { undoButtons } from "./after-change.ts";
import { deletionButton } from "./broken-pod.ts";
import { endButtons, hasEndButtons, offerButtons, reminderParts } from "./next-buttons.ts";

interface ButtonFacts {
  readonly request: Request;
  readonly progress: Progress | null;
  readonly undoCommand: string | null;
}

export function buttonParts(facts: ButtonFacts): readonly Part[] {
  const { request } = facts;
  if (request.state === "pending" || request.state === "approved") return [votingButtons(request)];

  const own = kindOfPlan(request.plan).buttons(request);
  if (own !== null) return toParts(own);
  // A step is stopped with its run.
  const mayStopTrying = isHeldBetweenCalls(request) && request.under?.run === undefined;
  if (isHeld(request)) return toParts(mayStopTrying ? [cancelButton(request, "Stop trying")] : []);
  if (isBetweenWrites(request)) return toParts([cancelButton(request, "Stop before the rest")]);
  return request.state === "verifying" ? toParts(verifyingButtons(facts)) : endParts(facts);
}

const toParts = (buttons: readonly Button[]): readonly Part[] =>
  buttons.length === 0 ? [] : [{ kind: "buttons", buttons }];

/**
 * Until a request starts, it can be denied and votes can be withdrawn. Everybody sees the same buttons on the card.
 * The two votes and the menu fill one row of a phone.
 */
function votingButtons(request: Request): Part {
  const value = `${request.id}:${request.version}`;
  const isPending = request.state === "pending";
  const looking: Button = { action: "start-looking", label: "I'm looking", value };
  const notMe: Button = { action: "stop-looking", label: "Not me", value };
  const takeBack: Button = { action: "withdraw-vote", label: "Take my vote back", value };
  const buttons = [
    ...(request.requirement === null ? [] : voteButtons(request)).filter(
      ({ action }) => isPending || action === "open-deny",
    ),
    ...(isPending ? offerButtons(request) : []),
    // A menu takes only five entries.
    ...(request.looking === undefined ? [] : [notMe]),
  ];
  const more: readonly Button[] = [
    { action: "show-request", label: "Details", value },
    ...(isPending ? [looking] : []),
    ...remindButtons(request),
    ...(activeVotes(request).length === 0 ? [] : [takeBack]),
    cancelButton(request, "Cancel"),
  ];
  return buttons.length === 0 ? { kind: "buttons", buttons: more } : { kind: "buttons", buttons, more };
}

function verifyingButtons({ request, progress, undoCommand }: ButtonFacts): readonly Button[] {
  const stopWatching = mayStillUndo(request) ? "Stop watching, no undo" : "Stop watching";
  return [
    ...undoButtons(request, undoCommand),
    ...(progress?.broken === undefined ? [] : [deletionButton(request, progress.broken)]),
    cancelButton(request, kindOfPlan(request.plan).cancelLabel(request) ?? stopWatching),
  ];
}

function endParts({ request, undoCommand }: ButtonFacts): readonly Part[] {
  const hasFailed = request.state === "failed";
  const offered = hasFailed ? stepOfferButtons(request) : [];
  if (offered.length > 0) return toParts(offered);

  if (hasEndButtons(request, undoCommand)) {
    const keep = mayStillUndo(request) ? [cancelButton(request, "Keep the change")] : [];
    const undo = undoButtons(request, undoCommand);
    const buttons = [...undo, ...keep, ...endButtons(request, undo.length === 0 ? undoCommand : null)];
    return [...reminderParts(request), { kind: "buttons", buttons }];
  }

  const again = hasFailed && request.execution?.commit?.requestAgain;
  return again ? toParts([{ action: "run-command", label: "Request it again", value: again }]) : [];
}
