// Records the state of the pods that a plan reaches, before the first write.

import { withTimeout } from "../../core/async/timeout.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { Overview } from "../../core/ports/clusters.ts";
import type { AfterChange, CheckedWorkload, PodsBefore } from "../../core/records/after-change.ts";
import { findCommit } from "../../core/records/git.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import { isApprovedWithRun, type Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { podFigures } from "../../kubernetes/pod-figures.ts";
import { clusterConfig } from "../cluster-config.ts";
import { mayRead } from "../decide/may-read.ts";
import type { Deps } from "../deps.ts";
import type { ReadsOnce } from "../plan/reads-once.ts";
import { specDigestOf, specFingerprint } from "./changed-since.ts";
import { findChangedConfigMaps, listUsers } from "./config-users.ts";
import { cachedOverview, cachedPods, readPods } from "./pods.ts";
import { podsBefore } from "./pods-before.ts";
import { findReached, mergeReached, type ReachedWorkload } from "./reached.ts";

/** Each workload costs API calls at every check. */
const maxWorkloads = 20;
/** The longest that a change waits for data that only its check needs. */
const timeoutMs = 1_000;
/** This wait is longer, because without the pods' earlier state no crash counts as harm, and an approved undo would never run. */
const timeoutWithUndoMs = 10_000;
/** Without the users of a ConfigMap, nothing is checked at all. */
const usersTimeoutMs = 5_000;

interface Reader {
  readonly person: Person;
  /** What the planning has just read as that person. */
  readonly reads: ReadsOnce;
  /** A step of a run has no card and no undo, so its scale need not read the rest of the spec. */
  readonly isStep?: boolean;
}

/** Records the workloads' state before the change. `plan` is the plan that was just made again. */
export async function noteBefore(deps: Deps, request: Request, plan: Plan, as: Reader): Promise<AfterChange | null> {
  const { enabled, windowMs } = deps.config.afterChange;
  // The fault of a drill is meant to do harm.
  if (!enabled || plan.drill !== undefined) return null;
  const planned = await findReached(deps.clusters, plan);
  const all = mergeReached([...planned, ...(await findConfigUsers(deps, plan, as.person))]);
  if (all.length === 0) return null;
  const workloads = await Promise.all(
    all.slice(0, maxWorkloads).map(async ({ object, keepsTemplate, through }) => ({
      ...(await noteWorkload(deps, plan, object, { ...as, isStep: isApprovedWithRun(request) })),
      ...(keepsTemplate && { keepsTemplate }),
      ...(through && { through }),
    })),
  );
  const left = findCommit(plan.changes) && plan.undoIfWorse?.left;
  return {
    windowMs,
    workloads,
    ...(left && { left }),
    ...(all.length > maxWorkloads ? { leftOut: all.length - maxWorkloads } : {}),
  };
}

/** A verdict may name them, so only those count that the requester may read. */
async function findConfigUsers(deps: Deps, plan: Plan, person: Person): Promise<readonly ReachedWorkload[]> {
  const changed = findChangedConfigMaps(plan);
  if (changed.length === 0) return [];
  const clusters = deps.clusters.as({ kind: "person", person, role: null });
  const users = await withTimeout(deps.clock, usersTimeoutMs, listUsers(clusters, changed), () => []);
  return users.filter(({ object }) => mayRead(deps, person, { verb: "status", places: [{ kind: "object", object }] }));
}

async function noteWorkload(deps: Deps, plan: Plan, object: ObjectRef, reader: Reader): Promise<CheckedWorkload> {
  const { person, reads } = reader;
  const change = objectChanges(plan.changes).findLast((item) => fullName(item.object) === fullName(object));
  const cached = cachedPods(deps, object);
  const isScale = change?.after?.kind === "Scale";
  const cluster = deps.clusters.as({ kind: "person", person, role: null }).get(object.cluster);
  // The cache does not tell how the pods behaved at their start, nor which container restarts.
  const needsPods = plan.undoIfWorse !== undefined || !isHealthy(cachedOverview(deps, object));
  const read = async (): Promise<{ readonly live: KubeObject | null; readonly before: PodsBefore | null }> => {
    const live =
      cluster === null || (!needsPods && (!isScale || reader.isStep)) ? undefined : await reads.read(cluster, object);
    if (cluster === null || live === undefined || isRefusal(live)) return { live: null, before: cached };
    if (live === null) return { live, before: cached ?? podFigures([], 0) };
    const pods = needsPods ? await readPods(deps, cluster, { object, live }) : null;
    return { live, before: pods === null || isRefusal(pods) ? cached : podsBefore(pods, deps.clock.now()) };
  };
  const waitMs = plan.undoIfWorse === undefined ? timeoutMs : timeoutWithUndoMs;
  const { live, before } = await withTimeout(deps.clock, waitMs, read(), () => ({ live: null, before: cached }));
  if (change === undefined || change.after === null) return { object, before };
  const { spec, ...replicas } = specFingerprint(change.after);
  if (isScale) return { object, before, ...replicas, ...(live === null ? {} : { spec: specDigestOf(live) }) };
  // With fields that differ from one dry run to the next, or hidden values, the stored object is not as planned.
  const isExact = change.shown === undefined && clusterConfig(deps, object.cluster)?.unstablePaths.length === 0;
  return { object, before, ...replicas, ...(isExact ? { spec } : {}) };
}

const isHealthy = (overview: Overview | null): boolean =>
  overview?.pasts === undefined &&
  overview?.eachPod?.every(({ restarts, reason }) => restarts === 0 && reason === "") === true;
