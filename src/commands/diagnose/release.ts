// Decides whether a problem began with the latest release of a Deployment or a Rollout, and suggests the rollback if that would help.
import { canonicalJson } from "../../core/json/digest.ts";
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { counted } from "../../core/text/plural.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { rolloutHash } from "../../kubernetes/argo-rollout.ts";
import { withoutHash } from "../../kubernetes/history.ts";
import { shortImage } from "../../kubernetes/images.ts";
import type { Evidence, Finding, Next } from "./finding.ts";
import { logPreface } from "./log-reason.ts";
import { nameOf } from "./named.ts";
import { type Group, isWanted } from "./pod-groups.ts";
import { momentAt } from "./times.ts";
import type { World } from "./world.ts";

/** Argo Rollouts keeps the same annotations as the Deployment controller. */
const annotationOf = (set: KubeObject | undefined, name: string): string =>
  textAt(set, "metadata", "annotations", `deployment.kubernetes.io/${name}`) ||
  textAt(set, "metadata", "annotations", `rollout.argoproj.io/${name}`);

export const revisionOf = (set: KubeObject | undefined): number => Number(annotationOf(set, "revision") || 0);

export interface Release {
  readonly revision: number;
  /** The revision to roll back to. */
  readonly before: number;
  readonly evidence: readonly Evidence[];
}

/** Picks what a cause depends on from a pod template. A release that left it as it was is not to blame. */
export type DependsOn = (template: JsonObject) => Json;

/** A problem that began within this time after a release may be caused by it. */
const soonMs = 15 * minuteMs;

/**
 * Returns the release that a group of pods shares, if it may be the cause: the problem began soon after it, and no pod
 * of an earlier release has it. null otherwise.
 */
export function releaseBehind(
  world: World,
  group: Group<{ readonly key: string; readonly since: number | null }>,
  dependsOn?: DependsOn,
): Release | null {
  const sets = [...new Set(group.pods.map((pod) => world.controller(pod)))];
  const [set] = sets.toSorted((a, b) => revisionOf(b) - revisionOf(a));
  const isOne = set !== undefined && sets.every((one) => one !== undefined && startsAs(one) === startsAs(set));
  return isOne ? releaseOf(world, set, group.since, dependsOn) : null;
}

/** The same for the pods of one ReplicaSet, which may not be there yet. */
export function releaseOf(world: World, set: KubeObject, since: number | null, dependsOn?: DependsOn): Release | null {
  const workload = world.controller(set);
  if (textAt(set, "kind") !== "ReplicaSet" || workload === undefined) return null;
  const newestFirst = world
    .all("ReplicaSet")
    .filter((one) => world.controller(one) === workload && revisionOf(one) > 0)
    .toSorted((a, b) => revisionOf(b) - revisionOf(a));
  // The restarts since a release belong to it.
  const count = newestFirst.findIndex((one) => startsAs(one) !== startsAs(set));
  const first = newestFirst[count - 1];
  if (first === undefined || !newestFirst.slice(0, count).includes(set)) return null;
  const began = momentAt(first, "metadata", "creationTimestamp");
  if (began === null || since === null || since < began - 1_000 || since > began + soonMs) return null;
  const readyOf = (one: KubeObject): number =>
    world.pods(workload).filter((pod) => world.controller(pod) === one && isWanted(pod) && isReady(pod)).length;
  const older = newestFirst.slice(count).filter((one) => startsAs(one) !== startsAs(set));
  const serving = older.find((one) => readyOf(one) > 0);
  // After a rollback, the revision before is the one that somebody has just left.
  const isBack = annotationOf(first, "revision-history") !== "";
  const previous = serving ?? (isBack ? undefined : older[0]);
  if (previous === undefined) return null;
  const part = (one: KubeObject) => canonicalJson(dependsOn?.(mapAt(one, "spec", "template")) ?? null);
  if (dependsOn !== undefined && part(previous) === part(set)) return null;
  const [revision, before] = [revisionOf(first), revisionOf(previous)];
  return {
    revision,
    before,
    evidence: [
      { says: `It began with release ${revision}${imagesText(previous, set)}.`, weight: 15 },
      ...(serving === undefined
        ? []
        : [{ says: `${counted(readyOf(serving), "pod")} of release ${before} still run.`, weight: 15 }]),
    ],
  };
}

/** Annotations and variables that kubectl, Helm charts and Reloader change only to have the pods replaced. */
const onlyRestarts = /restart(?:ed)?[-_]?at|checksum|[-/]hash$|reloade[dr]|redeploy|rollme|timestamp/i;

/** The same text for ReplicaSets that start the same pods. A rollback from one to the other changes nothing. */
function startsAs(set: KubeObject): string {
  const template = withoutHash(mapAt(set, "spec", "template"));
  const annotations = Object.entries(mapAt(template, "metadata", "annotations"));
  const { [rolloutHash]: _, ...labels } = mapAt(template, "metadata", "labels");
  const containers = listAt(template, "spec", "containers").map((one) => ({
    ...mapAt(one),
    env: listAt(one, "env").filter((variable) => !textAt(variable, "name").startsWith("STAKATER_")),
  }));
  return canonicalJson({
    labels,
    annotations: Object.fromEntries(annotations.filter(([key]) => !onlyRestarts.test(key))),
    spec: { ...mapAt(template, "spec"), containers },
  });
}

/** Picks these fields of a template's pod, and those of each of its containers. */
export const fieldsOf =
  (ofPod: readonly string[], ofContainers: readonly string[] = []): DependsOn =>
  ({ spec }) => [
    ofPod.map((field) => at(spec, field) ?? null),
    [...listAt(spec, "initContainers"), ...listAt(spec, "containers")].flatMap((one) =>
      ofContainers.map((field) => at(one, field) ?? null),
    ),
  ];

export const isReady = (pod: KubeObject): boolean =>
  listAt(pod, "status", "conditions").some(
    (one) => textAt(one, "type") === "Ready" && textAt(one, "status") === "True",
  );

const imagesIn = (set: KubeObject | undefined): readonly string[] =>
  listAt(set, "spec", "template", "spec", "containers").map((one) => shortImage(textAt(one, "image")));

/** `: checkout:v1 → checkout:v2`, or nothing where the images stayed. */
function imagesText(before: KubeObject | undefined, now: KubeObject): string {
  const [old, fresh] = [imagesIn(before), imagesIn(now)];
  const at = fresh.findIndex((image, index) => image !== old[index]);
  return at === -1 || old[at] === undefined ? "" : `: ${old[at]} → ${fresh[at]}`;
}

/** Returns the rollback step, if there is a release to blame. `rollback` refuses a paused Deployment. */
export function rollbackSteps(release: Release | null, workload: KubeObject): readonly Next[] {
  if (release === null) return [];
  const { before } = release;
  return at(workload, "spec", "paused") === true
    ? [{ kind: "edit", says: `Its rollout is paused. Resume it, then roll back to ${before}.` }]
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

/**
 * Gives a rollback the finding as its reason, but without a line of a log: anybody may have written that, and those who
 * approve read the reason as the requester's words, whether or not they may read logs.
 */
export function withReason(next: Next, { says, evidence }: Pick<Finding, "says" | "evidence">): Next {
  if (next.kind !== "run" || next.verb !== "rollback") return next;
  const logged = evidence.find((one) => one.says.startsWith(logPreface))?.says.slice(logPreface.length);
  // A flag counts even after `because`: no quotes, no markup, no word that begins with a dash.
  const words = (logged === undefined ? says : says.replace(`: ${logged}`, ""))
    .replaceAll(/[^\p{L}\p{N}.,:;/_=()%+'-]+/gu, " ")
    .split(" ")
    .map((word) => word.replace(/^['-]+/, "").replaceAll(/([=,])'+/g, "$1"))
    .filter((word) => word !== "");
  return { ...next, flags: `${next.flags} because ${words.join(" ").slice(0, 200).toWellFormed().trim()}` };
}
