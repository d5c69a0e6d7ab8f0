// Lists the temporary values that the bot will not take back after a restore.

import { formatFields } from "../../../changes/history/timed-fields.ts";
import { verbs } from "../../../commands/index.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { TemporaryChange } from "../../../core/records/temporary-change.ts";
import type { TimedEdit } from "../../../core/records/timed-edit.ts";
import { plainTime } from "../../../core/time/plain-time.ts";
import { formatByHand } from "../../../features/timed-edits/record.ts";
import { readTemporaryChanges, readTimedEdits } from "../../../store/backup/open-records.ts";
import type { Comparison } from "./comparison.ts";

const mayBeUnwritten = " The change may not have been written.";

/** All of them are lost, since a restore also ends those that the backup has. */
export async function lostReturns({ replaced }: Comparison): Promise<readonly string[]> {
  return (await readTimedEdits(replaced)).map(formatReturn);
}

function formatReturn(edit: TimedEdit): string {
  const { id, fields, object, endsAt, isUnsure, returnedBy } = edit;
  const due = endsAt === null ? "" : `, due at ${plainTime(endsAt)}`;
  const doubt = endsAt === null || isUnsure === true ? mayBeUnwritten : "";
  const begun = returnedBy === undefined ? "" : ` Its return ${returnedBy} may have run.`;
  return `${id}: ${formatFields(fields)} of ${fullName(object)}${due}.${doubt}${begun} ${formatByHand({ verbs }, edit)}`;
}

/** The bot still undoes those that the backup has. */
export async function lostUndos({ replaced, present }: Comparison): Promise<readonly string[]> {
  const kept = new Set((await readTemporaryChanges(present)).map(({ id }) => id));
  return (await readTemporaryChanges(replaced))
    .filter(({ id, outcome, write }) => outcome === null && write !== "none" && !kept.has(id))
    .map(formatUndo);
}

function formatUndo({ id, object, endsAt, write, field, before, canary }: TemporaryChange): string {
  const name = `${canary === undefined ? "" : "the weights in "}${field.join(".")}`;
  const step = before === null ? `remove ${name}` : `set ${name} to ${JSON.stringify(before)}`;
  const due = endsAt === undefined ? "once its source is fixed" : `at ${plainTime(endsAt)}`;
  return `${id}: ${fullName(object)}, due ${due}.${write === "made" ? "" : mayBeUnwritten} To undo it by hand: ${step}.`;
}
