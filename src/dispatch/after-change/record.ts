// Stores what a check after a change found, with the card and the messages that follow from it, in one transaction.

import type { Attachment } from "../../core/messages/message.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { AfterChange, ChangeVerdict } from "../../core/records/after-change.ts";
import { changeStartedAt, type Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { buildCard } from "../request/messages.ts";
import { improvementNotice, troubleNotice } from "./notice.ts";

/** The parts that changed. With `closedAt`, the check is over. */
export type CheckUpdate = Partial<Pick<AfterChange, "workloads" | "verdict" | "ownFailureAt" | "closedAt">> & {
  readonly plot?: Attachment;
};

/**
 * Every verdict and the end of every window is stored here. `read` is the request that was checked: if its check or its
 * state has moved on since, nothing is stored. Returns the request as it is now.
 */
export async function recordCheck(
  deps: Deps,
  read: Request,
  { plot, verdict: judged, ...more }: CheckUpdate,
): Promise<Request | null> {
  const { id } = read;
  const stored = await deps.store.transact(async (tx) => {
    const request = await tx.requests.get(id);
    const before = request?.afterChange;
    if (request === null || before === undefined || before.closedAt !== undefined) return request;
    if (request.state !== read.state || before.verdict?.at !== read.afterChange?.verdict?.at) return request;
    // Once the automatic undo has begun, it is the later change, and the card already says so.
    const verdict = (await hasUndoBegun(tx, request)) ? undefined : judged;
    const isFirstBetter = verdict?.kind === "better" && !verdict.isChangedSince && before.toldBetterAt === undefined;
    const found = { ...more, ...(verdict && { verdict }), ...(isFirstBetter && { toldBetterAt: verdict.at }) };
    const next: Request = { ...request, revision: request.revision + 1, afterChange: { ...before, ...found } };
    if (!(await tx.requests.replace(next, request.revision)))
      throw new Error(`request ${id} changed within its own transaction`);
    if (verdict === undefined) return next;
    const card = buildCard(deps, next, { halted: null });
    const attachments = plot === undefined || request.moves !== read.moves ? [] : [plot];
    await tx.outbox.put({ ...card, message: { ...card.message, attachments } });
    if (needsNotice(next, before.verdict)) await tx.outbox.put(troubleNotice(deps, next));
    if (isFirstBetter || hasNotLasted(before, verdict)) await tx.outbox.put(improvementNotice(next, verdict));
    return next;
  });
  deps.nudge();
  return stored;
}

/** The requester was told that it is better, and that is no longer true. Trouble has a notice of its own. */
const hasNotLasted = ({ verdict: shown, toldBetterAt }: AfterChange, { kind }: ChangeVerdict): boolean =>
  toldBetterAt !== undefined && shown?.kind === "better" && kind === "same";

async function hasUndoBegun(tx: Tx, { autoUndo }: Request): Promise<boolean> {
  const id = autoUndo?.state === "armed" ? undefined : autoUndo?.by;
  const undo = id === undefined ? null : await tx.requests.get(id);
  return undo !== null && changeStartedAt(undo) !== null;
}

/** Each kind of notice has one key, so a problem that comes and goes is reported once. */
function needsNotice(request: Request, shown: ChangeVerdict | undefined): boolean {
  const verdict = request.afterChange?.verdict;
  if (verdict?.kind === "worse") return shown?.kind !== "worse" && !isLeftToUndo(request);
  if (verdict?.kind !== "mixed" || verdict.isChangedSince) return false;
  return shown?.kind !== "mixed" || (verdict.isOutage === true && shown.isOutage !== true);
}

/** The card of an automatic undo says why it runs. If it does not run, or not at once, it sends the notice itself. */
function isLeftToUndo({ autoUndo }: Request): boolean {
  if (autoUndo === undefined || autoUndo.state === "not-undone") return false;
  return autoUndo.state !== "armed" || autoUndo.isDelayed !== true;
}
