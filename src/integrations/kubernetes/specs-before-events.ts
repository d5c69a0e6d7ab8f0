// Lists pods before their events while no watch brings their specs, as in the command line or just after a start.
import { getOrCompute } from "../../core/async/memoize.ts";
import type { ListQuery } from "../../core/kube/lists.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Api } from "./api.ts";
import type { WorkloadCache } from "./cache.ts";
import { continueToken } from "./pages.ts";

const pageSize = 250;
const maxPages = 40;

type Query = Pick<ListQuery, "kind" | "namespace" | "fieldSelector">;

/** The answers are dropped: `KnownSpecs` learns from them as they enter. Calls at the same time share one list. */
export function specsBeforeEvents(api: Api, cache: Pick<WorkloadCache, "isWarm">): (query: Query) => Promise<void> {
  const running = new Map<string | null, Promise<void>>();

  return async ({ kind, namespace, fieldSelector = "" }) => {
    const isAboutOthers = /involvedObject\.kind=(?!Pod\b)/.test(fieldSelector);
    if (kind.kind !== "Event" || isAboutOthers || cache.isWarm) return;

    await getOrCompute(running, namespace, () => listPods(api, namespace).finally(() => running.delete(namespace)));
  };
}

async function listPods(api: Api, namespace: string | null): Promise<void> {
  const path = namespace === null ? "/api/v1/pods" : `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`;
  let next = "";
  for (let page = 0; page < maxPages; page += 1) {
    const body = await api.get(path, { limit: String(pageSize), ...(next !== "" && { continue: next }) });
    next = isRefusal(body) ? "" : continueToken(body);
    if (next === "") return;
  }
}
