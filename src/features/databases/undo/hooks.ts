// The feature's hooks for saved rows: finding and erasing them.

import { findSqlWrite } from "../../../core/sql/write.ts";
import type { Feature } from "../../../dispatch/feature.ts";

export const savedRowHooks: Pick<Feature, "ports" | "jobs" | "onTransition"> = {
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
};
