// Marks a verified change in outside systems that show history, such as annotations on dashboards.

import { changeView } from "../../changes/view.ts";
import { labelValues } from "../../core/config/cluster-scope.ts";
import type { ClusterScope } from "../../core/config/covered-clusters.ts";
import type { ExecutedChange } from "../../core/ports/change-marks.ts";
import type { Job } from "../../core/ports/store.ts";
import type { MarkServer } from "../../core/ports/systems.ts";
import { formatRequester } from "../../core/records/agent-names.ts";
import { activeBreakGlassUse, activeVotes, type Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { dayMs } from "../../core/time/duration.ts";
import type { Deps } from "../deps.ts";
import { findPrivateIncident } from "../privacy/request-incident.ts";

/** A system that is down or refuses is retried for a day. */
const retryDelayMs = 300_000;
const maxRetryMs = dayMs;
/** Kept short, because reminders share the same workers. */
const timeoutMs = 5_000;

type MarkContext = Pick<Deps, "store" | "clock" | "log" | "systems" | "effects">;

/** Idempotent. */
export async function markChange(
  deps: MarkContext,
  job: Job,
  signal: AbortSignal,
): Promise<undefined | { readonly againAt: number }> {
  const { store, clock, log, systems } = deps;
  const request = await store.requests.get(job.request);
  if (request?.state !== "done" || request.endedAt === null) return undefined;
  const { clusters, change: whole } = changedScope(deps, request, request.endedAt);
  const isPrivate = (await findPrivateIncident(store, request)) !== null;
  const change = isPrivate ? { ...whole, verb: "private", title: "A private change", by: "", places: [] } : whole;
  const isRelevant = (server: MarkServer): boolean =>
    server.clusters.length === 0 || clusters.size === 0 || server.clusters.some((cluster) => clusters.has(cluster));
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
  const marked = await Promise.all(
    systems
      .marks()
      .filter(isRelevant)
      .map(({ marks, clusterScope }) => marks.mark(withAliases(change, clusterScope, clusters), deadline)),
  );
  const refused = marked.find((result) => isRefusal(result));
  const now = clock.now();
  if (refused === undefined) return undefined;
  if (signal.aborted) return { againAt: now };
  log.warn("a change is not marked", { request: request.id, says: refused.message });
  return now - request.endedAt < maxRetryMs ? { againAt: now + retryDelayMs } : undefined;
}

/** A dashboard filters annotations by its own name for the cluster. */
function withAliases(change: ExecutedChange, scope: ClusterScope, clusters: ReadonlySet<string>): ExecutedChange {
  const aliases = change.places.filter((place) => clusters.has(place)).flatMap((place) => labelValues(scope, place));
  return { ...change, places: [...new Set([...change.places, ...aliases])] };
}

function changedScope(
  { effects }: Pick<Deps, "effects">,
  request: Request,
  endedAt: number,
): { readonly clusters: ReadonlySet<string>; readonly change: ExecutedChange } {
  const { id, plan, execution } = request;
  const where = { environmentOf: () => "", clustersOf: (system: string) => effects.get(system)?.clusters ?? [] };
  const places = plan.changes.flatMap((change) => changeView(change).places(where));
  const names = places.flatMap(({ cluster, namespace, name }) => [cluster, namespace ?? "", name]);
  return {
    clusters: new Set(places.map(({ cluster }) => cluster).filter((name) => name !== "")),
    change: {
      request: id,
      verb: plan.verb,
      title: plan.title,
      startedAt: execution?.startedAt ?? endedAt,
      endedAt,
      by: formatActors(request),
      places: names.filter((name) => name !== ""),
    },
  };
}

function formatActors(request: Request): string {
  const approvers = activeVotes(request).filter(({ choice }) => choice === "approve");
  const breakGlass = activeBreakGlassUse(request);
  const approved = approvers.length === 0 ? "" : `, approved by ${approvers.map(({ voter }) => voter.name).join(", ")}`;
  return `Requested by ${formatRequester(request.requester)}${approved}${breakGlass === null ? "" : `, break-glass by ${breakGlass.by.name}`}.`;
}
