// Stores a timed edit with its request, and reads what was recorded about it.

import type { Store } from "../../../src/core/ports/store.ts";
import type { Request, StepRecord } from "../../../src/core/records/request.ts";
import type { TimedEdit } from "../../../src/core/records/timed-edit.ts";
import { verifying, written } from "../../approvals/fixtures.ts";
import { start } from "../../approvals/make.ts";
import { insert } from "../../dispatch/on-store.ts";
import { timedEdit } from "./make.ts";

export const done: Request = { ...verifying(), state: "done", endedAt: start };

export const withStep = (state: StepRecord["state"]): Pick<Request, "execution"> => ({
  execution: { runner: "r1", fence: 1, leaseUntil: start, startedAt: start, steps: [{ ...written, state }] },
});

export const putEdit = (store: Store, edit: TimedEdit) => store.transact((tx) => tx.timedEdits.put(edit));

/** It replaces the edits of earlier tests. */
export async function storeEdit(store: Store, more: Partial<TimedEdit> = {}, request: Partial<Request> = {}) {
  const change = await insert(store, { ...done, ...request });
  const edit = timedEdit({ ...more, id: change.id });
  await store.transact(async (tx) => {
    for (const { id } of await tx.timedEdits.all()) await tx.timedEdits.remove(id);
    await tx.timedEdits.put(edit);
  });
  return { edit, change };
}

/** The sentences of its audit records. */
export const reported = async (store: Store, { id }: Pick<Request, "id">): Promise<string> =>
  (await store.audit.list({ request: id, limit: 100 })).map(({ details }) => details.says).join("\n");
