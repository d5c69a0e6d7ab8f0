// Brings the record and the card of a timed edit in line with its verdicts, and tells people what is new.

import { isDeepStrictEqual } from "node:util";
import { type FieldReturn, formatReasons, ofKind } from "../../changes/history/returns.ts";
import { formatField, formatFields, hasTemporaryValue } from "../../changes/history/timed-fields.ts";
import { formatFreezeAhead, toTimedStatus } from "../../changes/render/timed-edit.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { FreezeAhead, TimedEdit } from "../../core/records/timed-edit.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { Look, Timed } from "./look.ts";
import { dropFields, formatByHand, isOnCard, report, save, update } from "./record.ts";
import { dropReplaced } from "./sync.ts";

/** As the store returns it, without the keys that are undefined. */
function asStored(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(entries.map(([key, item]) => [key, asStored(item)]));
}

/** Returns whether the record has changed, so that it must be read again. */
export async function noteLook(
  deps: Deps,
  { edit, change }: Timed,
  look: Look & { readonly freeze: FreezeAhead | undefined },
): Promise<boolean> {
  const hasEnded = ofKind(look, "replaced", "lost", "returned").length > 0;
  const next = { ...withVerdicts(deps, edit, look), freeze: look.freeze };
  const isNoted = isDeepStrictEqual(asStored(next), asStored(edit)) && isOnCard(change, toTimedStatus(edit));
  if (!hasEnded && isNoted) return false;
  await update(deps, edit, async (tx, stored) => {
    if (!isDeepStrictEqual(asStored(stored), asStored(edit))) return;
    await (hasEnded ? dropEnded(deps, tx, edit, look) : announce(deps, tx, edit, next));
  });
  return true;
}

function withVerdicts(deps: Deps, edit: TimedEdit, look: Look): TimedEdit {
  const blocked = ofKind(look, "blocked");
  const byHand = blocked.some(({ isByHand }) => isByHand) ? ` ${formatByHand(deps, edit)}` : "";
  const names = blocked.map(({ field }) => formatField(field));
  const restartsOnly = ofKind(look, "restart").map(({ field }) => formatField(field));
  // Pods that were restarted before may have read the temporary value again.
  const isInPlace = ofKind(look, "owed").some(({ field }) => hasTemporaryValue(look.live, field));
  return {
    ...edit,
    blocked: blocked.length === 0 ? undefined : { names, says: formatReasons(blocked) + byHand },
    queued: formatReasons(ofKind(look, "queued")) || undefined,
    restartsOnly: restartsOnly.length === 0 ? undefined : restartsOnly,
    oldPods: look.oldPods,
    restarts: isInPlace ? undefined : edit.restarts,
  };
}

async function announce(deps: Deps, tx: Tx, edit: TimedEdit, next: TimedEdit): Promise<void> {
  const { blocked, freeze } = next;
  const now = deps.clock.now();
  const isBlocked = blocked?.names.some((name) => !edit.blocked?.names.includes(name)) === true;
  // When it is overdue, this is the first of the calls.
  const trouble = isBlocked &&
    now >= (edit.endsAt ?? Infinity) && { trouble: { at: now, calls: 1, says: blocked.says } };
  await save(deps, tx, { ...next, ...trouble });
  if (isBlocked) {
    const message = `NOT returned. ${blocked.says}`;
    await report(deps, tx, edit, { code: "undo.delayed", message, to: "everybody", isFailure: true });
  }
  if (freeze !== undefined && (freeze.name !== edit.freeze?.name || freeze.until !== edit.freeze.until))
    await report(deps, tx, edit, { code: "undo.delayed", message: formatFreezeAhead(freeze), to: "requester" });
}

/** Drops one group of fields. The next look finds the others, and a return has the last word. */
async function dropEnded(deps: Deps, tx: Tx, edit: TimedEdit, look: Look): Promise<void> {
  const fieldsOf = (verdicts: readonly FieldReturn[]) => verdicts.map(({ field }) => field);
  const replaced = ofKind(look, "replaced");
  const [first] = replaced;
  if (first !== undefined)
    return dropReplaced(deps, tx, edit, {
      by: first.by,
      fields: fieldsOf(replaced.filter(({ by }) => by.id === first.by.id)),
    });
  const wasCalled = edit.trouble !== undefined;
  const lost = ofKind(look, "lost");
  if (lost.length > 0) {
    const isKnown = !wasCalled && lost.every(({ field }) => edit.blocked?.names.includes(formatField(field)));
    const to = isKnown ? undefined : "everybody";
    return dropFields(deps, tx, edit, { fields: fieldsOf(lost), message: formatReasons(lost), to });
  }
  const fields = fieldsOf(ofKind(look, "returned"));
  const isAll = fields.length === edit.fields.length;
  if (edit.doneBy === undefined) {
    const doubt =
      edit.unconfirmed === undefined
        ? ""
        : ` But ${edit.unconfirmed} was not confirmed, so check the workload's health.`;
    const message = `The original value of ${formatFields(fields)} is back already.${doubt}`;
    return dropFields(deps, tx, edit, { fields, message, to: "everybody", isReturned: true });
  }
  const message = isAll
    ? `Returned and verified by ${edit.doneBy}.`
    : `${edit.doneBy} has returned ${formatFields(fields)}.`;
  const to = edit.waitsFor === undefined ? undefined : "requester";
  return dropFields(deps, tx, edit, { fields, message, to, isReturned: true });
}
