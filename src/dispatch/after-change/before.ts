// Finds the workloads that a plan can affect, and records the state of their pods before the first write.

import { withTimeout } from "../../core/async/timeout.ts";
import { at } from "../../core/json/json.ts";
import type { Deployed } from "../../core/kube/gitops-app.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { Overview } from "../../core/ports/clusters.ts";
import type { AfterChange, CheckedWorkload, PodsBefore } from "../../core/records/after-change.ts";
import { findCommit } from "../../core/records/git.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { allObjectChanges, objectChanges, type Plan } from "../../core/records/plan.ts";
import { isApprovedWithRun, type Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { podFigures } from "../../kubernetes/pod-figures.ts";
import { clusterConfig } from "../cluster-config.ts";
import type { Deps } from "../deps.ts";
import type { ReadsOnce } from "../plan/reads-once.ts";
import { specDigestOf, specFingerprint } from "./changed-since.ts";
import { cachedOverview, cachedPods, readPods } from "./pods.ts";
import { podsBefore } from "./pods-before.ts";

const workloadKinds = ["deployment.apps", "statefulset.apps", "daemonset.apps", "rollout.argoproj.io"];
const isWorkload = ({ kind }: ObjectRef): boolean => workloadKinds.includes(`${kind.kind.toLowerCase()}.${kind.group}`);

/** Each workload costs API calls at every check. */
const maxWorkloads = 20;
/** The longest that a change waits for data that only its check needs. */
const timeoutMs = 1_000;
/** This wait is longer, because without the pods' earlier state no crash counts as harm, and an approved undo would never run. */
const timeoutWithUndoMs = 10_000;

interface Reader {
  readonly person: Person;
  /** What the planning has just read as that person. */
  readonly reads: ReadsOnce;
}

/** Records the workloads' state before the change. `plan` is the plan that was just made again. */
export async function noteBefore(deps: Deps, request: Request, plan: Plan, as: Reader): Promise<AfterChange | null> {
  const { enabled, windowMs } = deps.config.afterChange;
  // A step of a run has no card, and the fault of a drill is meant to do harm.
  if (!enabled || isApprovedWithRun(request) || plan.drill !== undefined) return null;
  const changes = allObjectChanges(plan.changes);
  const direct = changes.filter(affectsPods).map(({ object }) => object);
  // The pods of a changed Deployment may be those of a Rollout, which only the goals name.
  const goalObjects = direct.length === 0 ? [] : plan.goals.flatMap((goal) => ("object" in goal ? [goal.object] : []));
  const rollouts = goalObjects.filter(({ kind }) => kind.kind === "Rollout").filter(isWorkload);
  const deployed =
    plan.verb === "suspend" ? [] : await Promise.all(changes.map((change) => findDeployedWorkloads(deps, change)));
  const all = [...new Map([...direct, ...rollouts, ...deployed.flat()].map((ref) => [fullName(ref), ref])).values()];
  if (all.length === 0) return null;
  const workloads = await Promise.all(all.slice(0, maxWorkloads).map((object) => noteWorkload(deps, plan, object, as)));
  const left = findCommit(plan.changes) && plan.undoIfWorse?.left;
  return {
    windowMs,
    workloads,
    ...(left && { left }),
    ...(all.length > maxWorkloads ? { leftOut: all.length - maxWorkloads } : {}),
  };
}

/** Labels, annotations and a pause leave the pods as they are. */
function affectsPods({ object, before, after, statusFields }: PreviewedChange): boolean {
  if (!isWorkload(object) || after === null) return false;
  if (before === null || statusFields !== undefined) return true;
  const differs = (field: string): boolean => at(before, "spec", field) !== at(after, "spec", field);
  if (differs("paused")) return at(after, "spec", "paused") !== true;
  return differs("replicas") || specDigestOf(before) !== specDigestOf(after);
}

async function findDeployedWorkloads(
  deps: Deps,
  { object, deploys = [] }: PreviewedChange,
): Promise<readonly ObjectRef[]> {
  const resolveRefs = async (deployed: Deployed): Promise<readonly ObjectRef[]> => {
    const { namespace, kind: word, name, isRemote } = deployed;
    const cluster = deps.clusters.get(deployed.cluster ?? object.cluster);
    if (cluster === null || isRemote || namespace === null) return [];
    if (word === "")
      return cluster.overview({ kind: "namespace", namespace })?.workloads.map((row) => row.object) ?? [];
    const kind = workloadKinds.includes(word) ? await cluster.kindOf(word.replace(".", "s.")) : null;
    return kind === null || isRefusal(kind) ? [] : [{ cluster: cluster.info.name, kind, namespace, name, uid: "" }];
  };
  return (await Promise.all(deploys.map(resolveRefs))).flat();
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
    const live = cluster === null || (!needsPods && !isScale) ? undefined : await reads.read(cluster, object);
    if (cluster === null || live === undefined || isRefusal(live)) return { live: null, before: cached };
    if (live === null) return { live, before: cached ?? podFigures([], 0) };
    const pods = needsPods ? await readPods(deps, cluster, { object, live }) : null;
    return { live, before: pods === null || isRefusal(pods) ? cached : podsBefore(pods) };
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
