// The feature's hooks for saved rows: finding and erasing them, and `undo REQUEST`.

import { parseRequestId, type RequestId } from "../../../core/ids.ts";
import type { Reply } from "../../../core/ports/surface.ts";
import { sqlVerb } from "../../../core/records/sql.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { findSqlWrite } from "../../../core/sql/write.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { Feature } from "../../../dispatch/feature.ts";
import type { TypedLine } from "../../../dispatch/handling.ts";
import { parse } from "../../../language/parse/parse.ts";

const undoOfRequest = /\bundo\s+`?(r-\w+)`?(?=\s|$)/i;

export const savedRowHooks: Pick<Feature, "ports" | "jobs" | "onTransition" | "expand"> = {
  ports:
    ({ deps }) =>
    () => ({
      savedWrites: async (id, entry, context) =>
        (await import("./find.ts")).findSavedWrite(deps, { id, entry }, context),
      stoppedBatches: async (id, entry, context) =>
        (await import("../batch/rest.ts")).findStoppedBatches(deps, { id, entry }, context),
    }),
  jobs: {
    async "erase-saved-rows"({ deps }, { request }): Promise<undefined> {
      await deps.store.transact((tx) => tx.savedRows.erase(request));
    },
  },
  async onTransition(_deps, tx, { id, state, plan }) {
    const undone = state === "done" ? findSqlWrite(plan.changes)?.savedRows : undefined;
    if (undone !== undefined) await tx.savedRows.markUndone(undone.request, id);
  },
  expand(deps, line) {
    const { parsed, input } = line;
    if (isRefusal(parsed) || parsed.action.name !== "undo") return null;
    const [, typed] = undoOfRequest.exec(input.text) ?? [];
    const id = typed !== undefined && typed === parsed.typed.target ? parseRequestId(typed) : null;
    return id === null ? null : replyToUndo(deps, line, id);
  },
};

/** The verb `undo` is a rollback to the policy. That of a write must be decided as SQL, so it becomes that command. */
async function replyToUndo({ store, verbs }: Deps, { input, parsed, run }: TypedLine, id: RequestId): Promise<Reply> {
  const sql = findSqlWrite((await store.requests.get(id))?.plan.changes ?? []);
  const privateTo = (await store.incidents.privateIncidentsFor([id])).get(id);
  const isVisible =
    privateTo === undefined || privateTo === (await store.incidents.inChannel(input.origin.channelId))?.id;
  if (sql === null || !isVisible) return run(input, parsed);
  const text = input.text.replace(undoOfRequest, `${sqlVerb} ${sql.database} --undo ${id}`);
  return run({ ...input, text }, parse(text, verbs));
}
