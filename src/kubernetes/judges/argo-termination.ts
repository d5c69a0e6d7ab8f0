// Checks whether Argo CD has ended the sync that a plan terminates.

import { mapAt, textAt } from "../../core/json/json.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { isSyncing } from "../gitops/app.ts";
import type { Judge } from "./judge.ts";

const waitLimit = { ms: 2 * minuteMs, message: "Argo CD has not ended the sync. Is its controller running?" };

export const argoTermination: Judge = {
  name: "argo-cd-termination",
  /** `startedAt` is empty for a sync that had not started. */
  read(app, { startedAt }) {
    const state = mapAt(app, "status", "operationState");
    const isSame = textAt(state, "startedAt") === startedAt;
    const ended = { done: 1, total: 1 };
    if (isSame && state.phase === "Succeeded")
      return { ...ended, kind: "failed", message: "The sync finished before it could be terminated." };
    if (!isSyncing(app)) return { ...ended, kind: "succeeded", message: "The sync has ended." };
    // The controller removes `operation` when it ends a sync, so one that is there with another start is new.
    if (app.operation !== undefined && (!isSame || startedAt === ""))
      return { ...ended, kind: "succeeded", message: "The sync has ended, and another one has begun." };
    return { kind: "running", done: 0, total: 1, message: "Argo CD is ending the sync.", waitLimit };
  },
};
