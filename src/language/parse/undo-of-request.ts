// Reads `undo REQUEST` as the command that takes that request back, so that the policy decides it as that command.

import { presentState } from "../../changes/render/present-state.ts";
import { parseRequestId } from "../../core/ids.ts";
import type { CommandInput } from "../../core/ports/surface.ts";
import type { Request } from "../../core/records/request.ts";
import { sqlVerb } from "../../core/records/sql.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { findSqlWrite } from "../../core/sql/write.ts";
import { findRequestToUndo } from "../../dispatch/decide/undo-by-id.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";

const undoOfRequest = /\b(?:undo|rollback)\s+`?(r-\w+)`?(?=\s|$)/i;

/** Returns null if the line names no request that is known here. */
export async function spellUndo(
  deps: Pick<Deps, "store">,
  { text, origin }: CommandInput,
  parsed: Parsed,
): Promise<string | Refusal | null> {
  const [, typed] = undoOfRequest.exec(text) ?? [];
  const id = typed !== undefined && typed === parsed.typed.target ? parseRequestId(typed) : null;
  if (id === null) return null;

  const request = await findRequestToUndo(deps, id, origin.channelId);
  if (request === null) return null;

  const command = findUndoCommand(request);
  if (command !== null) return text.replace(undoOfRequest, command);
  const { ending } = presentState(request);
  return refuse(
    "no-undo-by-id",
    `Only an apply or a write of SQL is undone by its id, and ${id} is neither.`,
    ending === null
      ? "If it has an undo, its card has the button “Plan the undo”. Your last changes: `/ops help undo`"
      : `To end it now: \`/ops ${ending.command}\``,
  );
}

function findUndoCommand({ id, invocation, plan }: Request): string | null {
  if (invocation.verb === "apply") return `apply --undo ${id}`;
  const sql = findSqlWrite(plan.changes);
  return sql === null ? null : `${sqlVerb} ${sql.database} --undo ${id}`;
}
