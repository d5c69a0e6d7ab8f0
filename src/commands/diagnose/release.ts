// Decides whether a problem began with a Deployment's latest release, and suggests the rollback.
import { listAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { counted } from "../../core/text/plural.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { shortImage } from "../../kubernetes/images.ts";
import type { Evidence, Next } from "./finding.ts";
import { nameOf } from "./named.ts";
import { type Group, isWanted } from "./pod-groups.ts";
import { momentAt } from "./times.ts";
import type { World } from "./world.ts";

export const revisionOf = (set: KubeObject | undefined): number =>
  Number(textAt(set, "metadata", "annotations", "deployment.kubernetes.io/revision") || 0);

export interface Release {
  readonly revision: number;
  /** The previous revision to roll back to; 0 if there is none. */
  readonly before: number;
  readonly evidence: readonly Evidence[];
}

/** A problem that began within this time after a release may be caused by it. */
const soonMs = 15 * minuteMs;

/**
 * Returns the release that a group of pods shares, if it may be the cause: the problem began soon after it, and no pod
 * of an earlier release has it. null otherwise.
 */
export function releaseBehind(
  world: World,
  group: Group<{ readonly key: string; readonly since: number | null }>,
): Release | null {
  const sets = new Set(group.pods.map((pod) => world.controller(pod)));
  const [set] = sets;
  return sets.size === 1 && set !== undefined ? releaseOf(world, set, group.since) : null;
}

/** The same for the pods of one ReplicaSet, which may not be there yet. */
export function releaseOf(world: World, set: KubeObject, since: number | null): Release | null {
  if (textAt(set, "kind") !== "ReplicaSet") return null;
  const workload = world.controller(set);
  const revision = revisionOf(set);
  const others = world
    .all("ReplicaSet")
    .filter((one) => one !== set && workload !== undefined && world.controller(one) === workload);
  const older = others.filter((one) => revisionOf(one) < revision && revisionOf(one) > 0);
  if (older.length === 0 || others.some((one) => revisionOf(one) > revision)) return null;
  // A rollback brings an old ReplicaSet back: then its creation says nothing.
  const began = momentAt(set, "metadata", "creationTimestamp");
  if (began === null || since === null || since < began - 1_000 || since > began + soonMs) return null;
  const before = Math.max(...older.map(revisionOf));
  const previous = older.find((one) => revisionOf(one) === before);
  const runs = older.flatMap((one) =>
    world.all("Pod").filter((pod) => world.controller(pod) === one && isWanted(pod) && isReady(pod)),
  );
  return {
    revision,
    before,
    evidence: [
      { says: `It began with release ${revision}${imagesText(previous, set)}.`, weight: 15 },
      ...(runs.length === 0
        ? []
        : [
            {
              says: `${counted(runs.length, "pod")} of release ${before} still run.`,
              weight: 15,
            },
          ]),
    ],
  };
}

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

/** Returns the rollback step, if there is a release to blame. */
export const rollbackSteps = (release: Release | null, workload: KubeObject): readonly Next[] =>
  release === null
    ? []
    : [
        {
          kind: "run",
          verb: "rollback",
          on: nameOf(workload),
          label: `Roll back to ${release.before}`,
          flags: `--to ${release.before}`,
        },
      ];
