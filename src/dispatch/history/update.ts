// Brings a workload's history up to date during a check, and stores it if anything is new.

import { isDeepStrictEqual } from "node:util";
import { addHealth, type SeenHealth } from "../../changes/history/add-health.ts";
import { addWrites } from "../../changes/history/add-writes.ts";
import { isSameObject, toChangedObject } from "../../changes/history/fields.ts";
import { toWrite } from "../../changes/history/request-write.ts";
import { fullName, type KubeObject } from "../../core/kube/kube.ts";
import type { ChangesQuery, RecentChange } from "../../core/ports/recent-changes.ts";
import { changeStartedAt } from "../../core/records/request.ts";
import type { History, RelatedObjects, WorkloadRecord, Write } from "../../core/records/workload-history.ts";
import { isRefusal } from "../../core/refusal.ts";
import { dayMs } from "../../core/time/duration.ts";
import type { Deps } from "../deps.ts";
import { findUnreported, type Look, withLostFields } from "./compare.ts";
import { outsideWrite, type Watched, watchedWrites, writesInMetadata } from "./outside-writes.ts";
import { listRequests, listStarted, withRequests } from "./read.ts";
import { locate, nameOf, readRelated, unique, workloadKinds } from "./related.ts";

export interface Observation extends Look {
  /** One of its newest pods, or its template. */
  readonly pod: KubeObject;
  readonly windowMs: number;
  /** Related objects are read at the first check of a change, and again only when something is wrong. */
  readonly isTroubled: boolean;
  readonly health: (history: History) => SeenHealth;
}

export interface UpdatedHistory {
  readonly history: History;
  /** A read failed, so a write may be missing. */
  readonly isIncomplete: boolean;
}

export async function updateHistory(deps: Deps, seen: Observation): Promise<UpdatedHistory> {
  const { object, request } = seen;
  const stored = await deps.store.workloads.get(fullName(object));
  const { watched, related, writes, isIncomplete } = await readOutside(deps, seen, stored?.related);
  // Requests are read last, so that each write of the bot that was seen has its request.
  const requests = [request, ...(await listRequests(deps.store, object))];
  const known = new Set(requests.filter((one) => toWrite(one, object) !== null).map(({ id }) => id));
  const elsewhere = (await findRequestWrites(deps, seen, writes)).filter(
    (one) => one.request && !known.has(one.request.id),
  );
  const withWrites = (record: WorkloadRecord | null): History =>
    addWrites({ ...withRequests(record, object, requests), related }, [...elsewhere, ...writes]);
  const unreported = await findUnreported(withWrites(stored), seen, watched);
  const update = (record: WorkloadRecord | null): History => {
    const history = withLostFields(addWrites(withWrites(record), unreported), seen);
    return addHealth(history, seen.health(history), seen.windowMs);
  };
  const updated = update(stored);
  if (isDeepStrictEqual(toRecord(updated), stored)) return { history: updated, isIncomplete };
  // The check of another change may have stored the record meanwhile.
  const history = await deps.store.transact(async (tx) => {
    const next = update(await tx.workloads.get(updated.id));
    await tx.workloads.put(toRecord(next));
    return next;
  });
  return { history, isIncomplete };
}

const toRecord = ({ owed: _, ...record }: History): WorkloadRecord => record;

/** It makes no call and checks nobody's rights, so what it returns is shown only after a check of the readers. */
export async function listWatched(deps: Deps, cluster: string, query: ChangesQuery): Promise<readonly RecentChange[]> {
  const found = await deps.clusters.get(cluster)?.changes(query);
  return found === undefined || isRefusal(found) ? [] : found.changes;
}

interface Outside extends Pick<UpdatedHistory, "isIncomplete"> {
  readonly watched: Watched;
  readonly related: RelatedObjects;
  readonly writes: readonly Write[];
}

async function readOutside(deps: Deps, seen: Observation, known: RelatedObjects | undefined): Promise<Outside> {
  const { object, request, live, readAt } = seen;
  const workload = toChangedObject(object);
  const startedAt = changeStartedAt(request) ?? readAt;
  const since = startedAt - seen.windowMs;
  const isKnown = known !== undefined && known.readAt >= startedAt;
  const isQuiet = isKnown && !seen.isTroubled;
  const about = isQuiet && { about: [workload, ...known.objects] };
  const changes = await listWatched(deps, object.cluster, { since: 0, namespace: null, ...about });
  const details = await listWatched(deps, object.cluster, { since, namespace: object.namespace, writes: true });
  const changed = changes.filter(
    (one) => workloadKinds.includes(one.kind) && !isSameObject(one, workload) && (one.at >= since || one.to === "0"),
  );
  const read = isQuiet ? null : await readRelated(seen.cluster, seen.pod, seen.isTroubled ? changed : []);
  const kept = isKnown && read?.gap !== null ? known.objects : [];
  const objects = unique([...kept, ...(read?.objects ?? [])]);
  // Nothing watches policies and Services, so the time of a deletion is not known.
  const gone = (isKnown ? known.objects : [])
    .filter((one) => ["NetworkPolicy", "Service"].includes(one.kind) && !objects.some((now) => isSameObject(now, one)))
    .map((one) => outsideWrite(one, known?.readAt ?? readAt, "at-once"));
  const unwatched = read?.live.filter((one) => !changes.some((change) => isSameObject(change, nameOf(one)))) ?? [];
  const writes = [
    ...watchedWrites({ changes, details }, workload, objects),
    ...unwatched.flatMap((one) => writesInMetadata(one, live)),
    ...gone,
  ];
  return {
    watched: { changes, details },
    related: { readAt: isKnown ? known.readAt : readAt, objects },
    writes: writes.filter(({ at, effect }) => at >= (effect === "at-start" ? startedAt - dayMs : since)),
    isIncomplete: read?.gap === "failed",
  };
}

/** Finds the requests behind the writes to other objects. They reach this workload as those writes do. */
async function findRequestWrites(
  deps: Deps,
  { cluster, object }: Look,
  writes: readonly Write[],
): Promise<readonly Write[]> {
  const others = unique(writes.map((write) => write.object)).filter(
    (one) => !isSameObject(one, toChangedObject(object)),
  );
  const found = others.map(async (other) => {
    const ref = await locate(cluster, other);
    if (isRefusal(ref)) return [];
    const reports = writes.filter((write) => isSameObject(write.object, other));
    return (await listStarted(deps.store, fullName(ref))).flatMap((request): readonly Write[] => {
      const write = toWrite(request, ref);
      const report = write && reports.find(({ at }) => at <= (write.endedAt ?? at) + 1_000);
      if (!write?.request || !report) return [];
      const { left: _left, request: { lastPodAt: _lastPodAt, ...summary } = write.request, ...rest } = write;
      return [{ ...rest, effect: report.effect, request: { ...summary, wasWell: false } }];
    });
  });
  return (await Promise.all(found)).flat();
}
