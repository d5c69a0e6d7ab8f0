// Looks up in the watch caches how a workload is doing, and where else an image runs.

import { fullName, type ObjectRef } from "../../core/kube/kube.ts";
import type { Overview, WorkloadHealth, WorkloadRow } from "../../core/ports/clusters.ts";
import type { LookupLine, ReadRights } from "../../core/records/request-context.ts";
import { counted } from "../../core/text/plural.ts";
import { visible } from "../../core/text/visible.ts";
import { shortImage } from "../../kubernetes/images.ts";
import type { Deps } from "../deps.ts";
import { type Audience, listAccess, pods } from "./readers.ts";

export const statusRights = (object: ObjectRef): ReadRights => ({
  verb: "status",
  target: { kind: "object", object },
  access: [listAccess(object.kind, object.namespace), listAccess(pods, object.namespace)],
});

const healthLabels: Readonly<Record<WorkloadHealth, string>> = {
  healthy: "healthy",
  progressing: "rolling out",
  degraded: "degraded",
  stuck: "stuck",
  paused: "paused",
  "scaled-to-zero": "scaled to 0",
  "no-endpoints": "no endpoints",
  "port-mismatch": "port mismatch",
};

/** Throws if the cache is cold or its watch is broken, so that old rows are not shown as current. */
function readOverview({ clusters }: Deps, object: ObjectRef): Overview {
  const overview = clusters.get(object.cluster)?.overview({ kind: "workload", object });
  if (overview?.live !== true) throw new Error(`the cache of ${object.cluster} is not current`);
  return overview;
}

/** The caller checks `statusRights`. A Rollout has no row in the cache, so only its pods are counted. */
export function healthLine(deps: Deps, object: ObjectRef): LookupLine {
  const { workloads, pods: counts, troubled } = readOverview(deps, object);
  const [row] = workloads;
  const [ready, desired] = row === undefined ? [counts.ready, counts.total] : [row.ready, row.desired];
  const reasons = [...Map.groupBy(troubled, ({ reason }) => reason)].slice(0, 2);
  const troubles = reasons.map(([reason, all]) => `${all.length} in ${visible(reason)}`);
  const state = row === undefined || (troubles.length > 0 && row.health !== "stuck") ? [] : [healthLabels[row.health]];
  // A rollout runs more pods than are wanted, and "3 of 4" would not add up with them.
  const hasExtra = troubles.length > 0 && ready + troubled.length > desired;
  const readyPods = hasExtra ? `${counted(ready, "pod")} ready` : `${ready} of ${counted(desired, "pod")} ready`;
  const pods = row?.health === "scaled-to-zero" && !hasExtra ? [] : [readyPods];
  const isOk =
    troubles.length === 0 && (row === undefined ? desired > 0 && ready === desired : row.health === "healthy");
  return {
    text: [`${[...state, ...pods, ...troubles].join(", ")}${hasExtra ? ` (${desired} wanted)` : ""}.`],
    isWarning: !isOk,
  };
}

export interface NewImage {
  readonly image: string;
  /** The workload that gets it. */
  readonly object: ObjectRef;
  /** Its pods that had the new template and were ready when the plan was made. */
  readonly readyPods: number;
  /** A revision of that workload had it. */
  readonly ranBefore: boolean;
}

interface ImageQuestion extends NewImage {
  readonly except: readonly ObjectRef[];
  /** The plan changes several objects, so “here” would not say which. */
  readonly isOneOfMany: boolean;
}

/** Each candidate costs access reviews. */
const maxCandidates = 4;

/**
 * Names a workload that runs the image, preferring an unhealthy one. A workload that the audience may not read is
 * treated as absent, with the same wording.
 */
export async function imageLine(
  deps: Deps,
  audience: Audience,
  { image, object, readyPods, ranBefore, except, isOneOfMany }: ImageQuestion,
): Promise<LookupLine> {
  const overviews = deps.clusters.all().map(({ name }) => deps.clusters.get(name)?.overview({ kind: "cluster" }));
  const excluded = new Set(except.map(fullName));
  const running = overviews
    .flatMap((overview) => (overview?.live === true ? overview.workloads : []))
    .filter((row) => row.desired > 0 && row.images.includes(image) && !excluded.has(fullName(row.object)));
  const others = running.filter((row) => !isHealthy(row)).slice(0, maxCandidates / 2);
  const candidates = [...others, ...running.filter(isHealthy)].slice(0, maxCandidates);
  const allowed = await Promise.all(candidates.map((row) => audience(statusRights(row.object))));
  const shown = candidates.filter((_, index) => allowed[index]);
  const [healthy, failing] = [shown.find(isHealthy), shown.find((row) => !isHealthy(row))];
  const name = visible(shortImage(image));
  const here = isOneOfMany ? `in ${object.name}` : "here";
  const past = readyPods > 0 ? `already runs ${here} in ${counted(readyPods, "ready pod")}` : `ran ${here} before`;
  const isKnownHere = (readyPods > 0 || ranBefore) && (await audience(statusRights(object)));
  const places = [
    ...(failing === undefined ? [] : [`is ${healthLabels[failing.health]} in ${formatPlace(failing)}`]),
    ...(healthy === undefined ? [] : [`runs healthily in ${formatPlace(healthy)}`]),
    ...(isKnownHere && healthy === undefined ? [past] : []),
  ];
  if (places.length > 0) return { text: [`${name} ${places.join(", and ")}.`], isWarning: failing !== undefined };
  const isWhole = overviews.every((overview) => overview?.live === true);
  const gap = isWhole ? "" : ", but not every cluster answers";
  return { text: [`${name} is not seen running elsewhere${gap}.`], isWarning: !isWhole };
}

const isHealthy = ({ health }: WorkloadRow): boolean => health === "healthy";

const formatPlace = ({ object }: WorkloadRow): string => `${object.namespace}/${object.name} on ${object.cluster}`;
