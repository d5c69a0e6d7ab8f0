// Reads the past changes of an object from the store, and names no private request or incident.

import { parseRequestId } from "../../core/ids.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { PastChanges } from "../../core/ports/past-changes.ts";
import type { Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { readHistory } from "../history/read.ts";
import { isUnsuspended } from "../temporary/record.ts";

const states = ["verifying", "done", "failed", "unconfirmed", "superseded"] as const;
const maxRequests = 50;

export function pastChangesPort(deps: Pick<Deps, "store">): PastChanges {
  return {
    async list(object) {
      const written = (await deps.store.requests.list({ object, states, limit: maxRequests })).filter(hasWrittenAll);
      const hidden = await deps.store.incidents.privateIncidentsFor(written.map(({ id }) => id));
      return written.map((request) => {
        const { invocation, plan, state } = request;
        const isWorse = request.afterChange?.verdict?.kind === "worse";
        const isUndone = request.autoUndo?.state === "undone";
        return {
          invocation,
          plan,
          startedAt: request.execution?.startedAt,
          timedEndedAt: request.timedStatus?.endedAt,
          state,
          isWorse,
          isCleared: isCleared(request),
          isUndone,
          credit: hidden.has(request.id) ? "" : formatCredit(request),
          ...(!hidden.has(request.id) && { request: request.id }),
        };
      });
    },
    async creditFor(text) {
      const id = parseRequestId(text);
      const request = id === null ? null : await deps.store.requests.get(id);
      const isShown = request !== null && (await deps.store.incidents.privateIncidentsFor([request.id])).size === 0;
      return isShown ? formatCredit(request) : "";
    },
    async get(text) {
      const id = parseRequestId(text);
      const request = id === null ? null : await deps.store.requests.get(id);
      if (request === null || !hasWrittenAll(request)) return null;
      const hidden = await deps.store.incidents.privateIncidentsFor([request.id]);
      return { plan: request.plan, privateTo: hidden.get(request.id) };
    },
    history: (object) => readHistory(deps.store, object),
    held: async () =>
      (await deps.store.temporaryChanges.all())
        .filter((temporary) => temporary.write !== "none" && temporary.outcome === null && !isUnsuspended(temporary))
        .map(({ object, field, before, during, hold }) => ({ object, field, before, during, ...(hold && { hold }) })),
  };
}

const hasWrittenAll = ({ execution, plan }: Request): boolean =>
  execution?.steps.filter(({ state }) => state === "written" || state === "found-done").length === plan.changes.length;

/** An earlier change of the workload itself clears nothing: this request's revision has its values too. */
function isCleared({ afterChange }: Request): boolean {
  const { suspects = [], workload } = afterChange?.verdict ?? {};
  if (workload === undefined || suspects.length === 0) return false;
  return suspects.every(({ object }) => object !== undefined && fullName(object) !== fullName(workload));
}

const formatCredit = ({ id, incident }: Request): string =>
  `${incident === undefined ? "" : ` in ${incident}`} by ${id}`;
