// Renders whether a change helped: the line on its card, and the message that tells its requester of trouble.

import { autoUndoParts } from "../../changes/render/auto-undo.ts";
import { type Button, code, type Icon, type Message, message, type Part, person } from "../../core/messages/message.ts";
import { buttonRow } from "../../core/messages/notice.ts";
import { type ChangeVerdict, verdictOnCard } from "../../core/records/after-change.ts";
import type { Request } from "../../core/records/request.ts";
import { sentence } from "../../core/verbs/command-text.ts";

const icons: Readonly<Record<ChangeVerdict["kind"], Icon>> = {
  worse: "warn",
  mixed: "warn",
  better: "ok",
  same: "info",
  unknown: "info",
};

export function verdictParts(request: Request): readonly Part[] {
  const verdict = request.afterChange?.verdict;
  return verdict === undefined
    ? []
    : [{ kind: "text", icon: icons[verdict.kind], text: sentence(verdictLine(request, verdict, true)) }];
}

function verdictLine({ id, directTo }: Request, verdict: ChangeVerdict, isAtCard: boolean): string {
  const message = isAtCard && directTo === undefined ? verdictOnCard(verdict) : verdict.brief;
  return message === verdict.says ? message : `${message} Figures: \`/ops request ${id}\``;
}

/** The button requests the undo for whoever presses it. It is hidden after a later change, which it would undo too. */
export function undoButtons({ id, afterChange, autoUndo }: Request, undoCommand: string | null): readonly Button[] {
  const verdict = afterChange?.verdict;
  if (undoCommand === null || verdict === undefined || verdict.isChangedSince) return [];
  const isLeftToPeople = autoUndo === undefined || autoUndo.state === "not-undone";
  const isOffered =
    verdict.kind === "mixed"
      ? isLeftToPeople || autoUndo.state === "armed"
      : verdict.kind === "worse" && isLeftToPeople;
  if (!isOffered) return [];
  const why = `${id} ${verdict.kind === "mixed" ? "may have made" : "made"} things worse`;
  const value = `${undoCommand.replace(/ --dry-run$/, "")} because ${why}`;
  return [{ action: "run-command", label: "Undo", style: "primary", value }];
}

export function troubleMessage(
  request: Request,
  { undoCommand, isAtCard }: { readonly undoCommand: string | null; readonly isAtCard: boolean },
): Message {
  const { id, requester, plan, afterChange } = request;
  const line = afterChange?.verdict === undefined ? "" : verdictLine(request, afterChange.verdict, isAtCard);
  const text = [person(requester.userId), " ", code(id), ` ${plan.title}. `, ...sentence(line)];
  const isMixed = afterChange?.verdict?.kind === "mixed";
  const isWaiting = isMixed && request.autoUndo?.state === "armed";
  const undecided = `The bot has not undone it, since it is not sure that the change did harm.${afterChange?.closedAt === undefined ? " It keeps checking." : ""}`;
  return message(`${isMixed ? "Trouble" : "Worse"} after ${id}: ${plan.title}`, [
    { kind: "text", icon: "warn", text },
    ...(isWaiting ? [{ kind: "text", icon: "undo", text: [undecided] } as const] : []),
    ...(request.autoUndo?.state === "not-undone" ? autoUndoParts(request) : []),
    ...buttonRow(undoButtons(request, undoCommand)),
  ]);
}
