// Decides whether a problem began with the latest release of a Deployment or a Rollout, and suggests the rollback if that would help.
import { canonicalJson } from "../../core/json/digest.ts";
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { listContainers } from "../../core/kube/containers.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { counted } from "../../core/text/plural.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { isWanted } from "../../kubernetes/health/containers.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import { shortImage } from "../../kubernetes/images.ts";
import { startsAs, templateDigest } from "../../kubernetes/starts-as.ts";
import { managedWrites, secondsAt } from "../../kubernetes/writers.ts";
import type { Evidence, Next } from "./finding.ts";
import { nameOf } from "./named.ts";
import type { Group } from "./pod-groups.ts";
import type { Snapshot } from "./snapshot.ts";

/** Argo Rollouts keeps the same annotations as the Deployment controller. */
const revisionAnnotation = (set: KubeObject | undefined, name: string): string =>
  textAt(set, "metadata", "annotations", `deployment.kubernetes.io/${name}`) ||
  textAt(set, "metadata", "annotations", `rollout.argoproj.io/${name}`);

export const revisionNumber = (set: KubeObject | undefined): number => Number(revisionAnnotation(set, "revision") || 0);

export interface Release {
  readonly revision: number;
  /** The revision to roll back to. */
  readonly before: number;
  readonly evidence: readonly Evidence[];
}

/** Picks the parts of a pod template that a cause depends on. A release that left them unchanged is not to blame. */
export type DependsOn = (template: JsonObject) => Json;

/** A problem that began within this time after a release may be caused by it. */
const soonMs = 15 * minuteMs;

/**
 * Returns the release that a group of pods shares, if it may be the cause: the problem began soon after it, and no pod
 * of an earlier release has it. null otherwise.
 */
export function releaseBehind(
  snapshot: Snapshot,
  group: Group<{ readonly key: string; readonly since: number | null }>,
  dependsOn?: DependsOn,
): Release | null {
  const sets = [...new Set(group.pods.map((pod) => snapshot.controller(pod)))];
  const [set] = sets.toSorted((a, b) => revisionNumber(b) - revisionNumber(a));
  const isOne = set !== undefined && sets.every((one) => one !== undefined && startsAs(one) === startsAs(set));
  return isOne ? replicaSetRelease(snapshot, set, group.since, dependsOn) : null;
}

/** The same for the pods of one ReplicaSet, which may not be there yet. */
export function replicaSetRelease(
  snapshot: Snapshot,
  set: KubeObject,
  since: number | "its begin" | null,
  dependsOn?: DependsOn,
): Release | null {
  const workload = snapshot.controller(set);
  if (textAt(set, "kind") !== "ReplicaSet" || workload === undefined) return null;
  const newestFirst = snapshot
    .all("ReplicaSet")
    .filter((one) => snapshot.controller(one) === workload && revisionNumber(one) > 0)
    .toSorted((a, b) => revisionNumber(b) - revisionNumber(a));
  // The restarts since a release belong to it.
  const count = newestFirst.findIndex((one) => startsAs(one) !== startsAs(set));
  const first = newestFirst[count - 1];
  if (first === undefined || !newestFirst.slice(0, count).includes(set)) return null;
  const readyOf = (object: KubeObject): number =>
    snapshot.pods(workload).filter((pod) => snapshot.controller(pod) === object && isWanted(pod) && isReady(pod))
      .length;
  const older = newestFirst.slice(count).filter((one) => startsAs(one) !== startsAs(set));
  const serving = older.find((one) => readyOf(one) > 0);
  // After a rollback, the revision before is the one that somebody has just left.
  const isBack = isReused(first) && firstRevisionNumber(first) < firstRevisionNumber(older[0]);
  const created = momentAt(first, "metadata", "creationTimestamp");
  const isAgain = isReused(first) && !isBack;
  const began = (isAgain ? redeployedAt(snapshot, workload, first, serving !== undefined) : null) ?? created;
  if (began === null || since === null) return null;
  if (since !== "its begin" && (since < began - 1_000 || since > began + soonMs)) return null;
  const previous = serving ?? (isBack ? undefined : older[0]);
  if (previous === undefined) return null;
  const part = (object: KubeObject) => canonicalJson(dependsOn?.(mapAt(object, "spec", "template")) ?? null);
  if (dependsOn !== undefined && part(previous) === part(set)) return null;
  const [revision, before] = [revisionNumber(first), revisionNumber(previous)];
  const release = { workload: nameOf(workload), revision, at: began, template: templateDigest(set) };
  return {
    revision,
    before,
    evidence: [
      { message: `It began with release ${revision}${imagesText(previous, set)}.`, weight: 15, release },
      ...(serving === undefined
        ? []
        : [{ message: `${counted(readyOf(serving), "pod")} of release ${before} still run.`, weight: 15 }]),
    ],
  };
}

const isReused = (set: KubeObject): boolean => revisionAnnotation(set, "revision-history") !== "";

const firstRevisionNumber = (set: KubeObject | undefined): number =>
  Number(revisionAnnotation(set, "revision-history").split(",")[0] || revisionNumber(set));

/**
 * A template that is deployed again reuses its old ReplicaSet, so only its pods show when. They may just be
 * replacements, unless the rollout is still running or the template was written shortly before.
 */
function redeployedAt(snapshot: Snapshot, workload: KubeObject, set: KubeObject, isUnderWay: boolean): number | null {
  const own = snapshot.pods(workload).filter((pod) => snapshot.controller(pod) === set && isWanted(pod));
  const born = Math.min(...own.flatMap((pod) => momentAt(pod, "metadata", "creationTimestamp") ?? []));
  const isWritten = managedWrites(workload).some(
    (one) =>
      at(one, "fieldsV1", "f:spec", "f:template") !== undefined &&
      Math.abs(born - secondsAt(one, "time") * 1_000) < minuteMs,
  );
  return Number.isFinite(born) && (isUnderWay || isWritten) ? born : null;
}

/** Picks these fields of a template's pod, and those of each of its containers. */
export const pickTemplateFields =
  (ofPod: readonly string[], ofContainers: readonly string[] = []): DependsOn =>
  ({ spec }) => [
    ofPod.map((field) => at(spec, field) ?? null),
    listContainers(spec, "init-first").flatMap((one) => ofContainers.map((field) => at(one, field) ?? null)),
  ];

export const isReady = (pod: KubeObject): boolean =>
  listAt(pod, "status", "conditions").some(
    (one) => textAt(one, "type") === "Ready" && textAt(one, "status") === "True",
  );

const templateImages = (set: KubeObject | undefined): readonly string[] =>
  listAt(set, "spec", "template", "spec", "containers").map((one) => shortImage(textAt(one, "image")));

/** `: checkout:v1 → checkout:v2`, or nothing where the images stayed. */
function imagesText(before: KubeObject | undefined, now: KubeObject): string {
  const [old, fresh] = [templateImages(before), templateImages(now)];
  const at = fresh.findIndex((image, index) => image !== old[index]);
  return at === -1 || old[at] === undefined ? "" : `: ${old[at]} → ${fresh[at]}`;
}

/** Returns the rollback step, if there is a release to blame. `rollback` refuses a paused Deployment. */
export function rollbackSteps(release: Release | null, workload: KubeObject): readonly Next[] {
  if (release === null) return [];
  const { before } = release;
  return at(workload, "spec", "paused") === true
    ? [{ kind: "edit", message: `Its rollout is paused. Resume it, then roll back to ${before}.` }]
    : [
        {
          kind: "run",
          verb: "rollback",
          on: nameOf(workload),
          label: `Roll back to ${before}`,
          flags: `--to ${before}`,
        },
      ];
}
