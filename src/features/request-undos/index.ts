// Reads `undo REQUEST` as the command that takes that request back, so that the policy decides it as that command.

import { parseRequestId, type RequestId } from "../../core/ids.ts";
import type { Reply } from "../../core/ports/surface.ts";
import type { Request } from "../../core/records/request.ts";
import { sqlVerb } from "../../core/records/sql.ts";
import { isRefusal } from "../../core/refusal.ts";
import { findSqlWrite } from "../../core/sql/write.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { Feature } from "../../dispatch/feature.ts";
import type { TypedLine } from "../../dispatch/handling.ts";
import { parse } from "../../language/parse/parse.ts";

const undoOfRequest = /\b(?:undo|rollback)\s+`?(r-\w+)`?(?=\s|$)/i;

export const requestUndosFeature: Feature = {
  name: "request-undos",
  expand(deps, line) {
    const { parsed, input } = line;
    if (isRefusal(parsed) || !["undo", "rollback"].includes(parsed.action.name)) return null;

    const [, typed] = undoOfRequest.exec(input.text) ?? [];
    const id = typed !== undefined && typed === parsed.typed.target ? parseRequestId(typed) : null;
    return id === null ? null : replyToUndo(deps, line, id);
  },
};

async function replyToUndo({ store, verbs }: Deps, { input, parsed, run }: TypedLine, id: RequestId): Promise<Reply> {
  const request = await store.requests.get(id);
  const privateTo = (await store.incidents.privateIncidentsFor([id])).get(id);
  const isVisible =
    privateTo === undefined || privateTo === (await store.incidents.inChannel(input.origin.channelId))?.id;
  const command = request !== null && isVisible ? findUndoCommand(request) : null;
  if (command === null) return run(input, parsed);

  const text = input.text.replace(undoOfRequest, command);
  return run({ ...input, text }, parse(text, verbs));
}

function findUndoCommand({ id, invocation, plan }: Request): string | null {
  if (invocation.verb === "apply") return `apply --undo ${id}`;
  const sql = findSqlWrite(plan.changes);
  return sql === null ? null : `${sqlVerb} ${sql.database} --undo ${id}`;
}
