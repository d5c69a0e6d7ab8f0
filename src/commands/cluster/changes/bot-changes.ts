// Lists the bot's requests that wrote to a cluster, as far as the person may see them.

import { objectPlace } from "../../../changes/object-places.ts";
import { type ObjectRef, resourceName } from "../../../core/kube/kube.ts";
import { placeKey } from "../../../core/policy/affected.ts";
import type { Caller, Cluster } from "../../../core/ports/clusters.ts";
import type { ChangesQuery } from "../../../core/ports/recent-changes.ts";
import type { Requests } from "../../../core/ports/requests.ts";
import { touchedObjects } from "../../../core/records/plan.ts";
import { changeStartedAt, type Request, type StepRecord } from "../../../core/records/request.ts";
import type { RequestState } from "../../../core/records/request-states.ts";
import { isRefusal } from "../../../core/refusal.ts";

/** Only this many of the newest requests are searched. */
const maxRequests = 200;

export interface BotChanges {
  readonly requests: readonly BotChange[];
  /** Requests before this time (ms) were not searched; null if all were. */
  readonly lookedBackTo: number | null;
}

export interface BotChange {
  readonly request: Request;
  /** When it began to write, in ms. */
  readonly at: number;
  /** The objects that it changes in the queried scope. */
  readonly objects: readonly ObjectRef[];
}

const statesThatMayWrite: readonly RequestState[] = [
  "executing",
  "verifying",
  "done",
  "failed",
  "unconfirmed",
  "unknown",
  "superseded",
];
const writtenStates: ReadonlySet<StepRecord["state"]> = new Set(["written", "changed", "unknown", "found-done"]);

export async function listBotChanges(
  { requests, cluster }: { readonly requests: Pick<Requests, "list">; readonly cluster: Cluster },
  query: ChangesQuery,
  caller: Caller,
): Promise<BotChanges> {
  const listed = await requests.list({ states: statesThatMayWrite, limit: maxRequests });
  const oldest = listed.at(-1)?.createdAt ?? 0;
  const known = new Map<string, Promise<boolean>>();
  const found = listed.flatMap((request) => {
    const at = changeStartedAt(request) ?? 0;
    const hasWritten = request.execution?.steps.some(({ state }) => writtenStates.has(state)) === true;
    const objects = changedObjectRefs(request, cluster.info.name).filter(
      (object) => matchesQuery(object, query) || cutsOff(request, object, query),
    );
    return at < query.since || !hasWritten || objects.length === 0 ? [] : [{ request, at, objects }];
  });
  const shown = await Promise.all(
    found.map(async (change) => {
      const visible = await Promise.all(
        change.objects.map((object) => maySee(cluster, caller, { ...change, object, known })),
      );
      return visible.every(Boolean) ? [change] : [];
    }),
  );
  return {
    requests: shown.flat(),
    lookedBackTo: listed.length === maxRequests && oldest > query.since ? oldest : null,
  };
}

const changedObjectRefs = (request: Request, cluster: string): readonly ObjectRef[] =>
  touchedObjects(request.plan.changes).filter((object) => object.cluster === cluster);

const matchesQuery = ({ kind, namespace, name }: ObjectRef, query: ChangesQuery): boolean =>
  (query.namespace === null || query.namespace === namespace) &&
  (query.about === undefined ||
    query.about.some(
      (object) => object.kind === kind.kind && object.name === name && object.namespace === (namespace ?? ""),
    ));

/** A Service that was deleted or given another selector may show nothing of its workload. The plan has recorded that. */
function cutsOff({ plan }: Request, object: ObjectRef, { about = [] }: ChangesQuery): boolean {
  if (resourceName(object) !== "services") return false;

  const places = plan.affects?.[placeKey(objectPlace(object))] ?? [];
  return places.some(({ namespace, kind, name }) =>
    about.some(
      (one) => one.namespace === namespace && one.name === name && kind.startsWith(`${one.kind.toLowerCase()}.`),
    ),
  );
}

interface VisibilityQuery {
  readonly request: Request;
  readonly object: ObjectRef;
  /** Caches the answer for each kind and namespace. */
  readonly known: Map<string, Promise<boolean>>;
}

/**
 * A person sees a change if they may list its kind there. A grant is visible to all who may list pods there, as in
 * `grants`.
 */
function maySee(cluster: Cluster, caller: Caller, { request, object, known }: VisibilityQuery): Promise<boolean> {
  const { namespace, kind } = object;
  const { group, resource } = request.plan.access === undefined ? kind : { group: "", resource: "pods" };
  const key = `${group}/${resource} ${namespace}`;
  const isAllowed =
    known.get(key) ??
    cluster
      .canI(caller, { verb: "list", group, resource, namespace })
      .then((answer) => !isRefusal(answer) && answer.allowed);
  known.set(key, isAllowed);
  return isAllowed;
}
