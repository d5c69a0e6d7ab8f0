// Reads a workload's revisions and picks the target of an undo, as kubectl rollout history and undo do.
import { canonicalJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, numberAt, textAt } from "../core/json/json.ts";
import { listContainers } from "../core/kube/containers.ts";
import { type Refusal, refuse } from "../core/refusal.ts";
import { lastAppliedAnnotation, normalizeObject } from "./normalise.ts";

export interface Revision {
  readonly revision: number;
  /** The name of the ReplicaSet or ControllerRevision that stores it. */
  readonly name: string;
  /** Annotation kubernetes.io/change-cause, or "". */
  readonly changeCause: string;
  /** The pod template, without the label pod-template-hash and without `$patch`. */
  readonly template: JsonObject;
  readonly images: readonly string[];
  /** Milliseconds since the epoch; 0 when the object does not say. */
  readonly createdAt: number;
  readonly annotations: JsonObject;
  /** How many of its pods are ready now. Absent if the cluster does not report that. */
  readonly readyPods?: number;
  /** A known problem with it, phrased to follow it in a sentence: "was rolled back". */
  readonly problem?: string;
  /** A ControllerRevision's `data`, which an undo sends as it is; null for ReplicaSets. */
  readonly data: JsonObject | null;
}

const hashLabel = "pod-template-hash";
const revisionAnnotation = "deployment.kubernetes.io/revision";

/** kubectl pkg/util/deployment annotationsToSkip: of an undo, these stay as the Deployment has them. */
const keptAnnotations: ReadonlySet<string> = new Set([
  lastAppliedAnnotation,
  revisionAnnotation,
  "deployment.kubernetes.io/revision-history",
  "deployment.kubernetes.io/desired-replicas",
  "deployment.kubernetes.io/max-replicas",
  "deprecated.deployment.rollback.to",
]);

/** A Deployment's revisions, oldest first, among the ReplicaSets of its namespace. One without a readable revision is left out. */
export function deploymentRevisions(
  deployment: JsonObject,
  replicaSets: readonly JsonObject[],
  annotation = revisionAnnotation,
): readonly Revision[] {
  const revisions: Revision[] = [];
  for (const set of replicaSets) {
    if (!isControlledBy(set, deployment)) continue;
    const text = textAt(set, "metadata", "annotations", annotation) || "0";
    if (!/^-?\d{1,15}$/.test(text)) continue;
    const template = withoutHash(mapAt(set, "spec", "template"));
    const readyPods = numberAt(set, 0, "status", "readyReplicas");
    revisions.push({ ...revisionOf(set, Number(text), template, null), readyPods });
  }
  return revisions.sort((a, b) => a.revision - b.revision);
}

/** A StatefulSet's or DaemonSet's revisions, oldest first, among the ControllerRevisions of its namespace. */
export function controllerRevisions(workload: JsonObject, kept: readonly JsonObject[]): readonly Revision[] {
  const revisions: Revision[] = [];
  for (const one of kept) {
    const number = at(one, "revision");
    if (typeof number !== "number" || !isControlledBy(one, workload)) continue;
    const data = mapAt(one, "data");
    const template = Object.entries(mapAt(data, "spec", "template")).filter(([key]) => key !== "$patch");
    revisions.push({ ...revisionOf(one, number, Object.fromEntries(template), data), ...readyPodsOf(workload, one) });
  }
  return revisions.sort((a, b) => a.revision - b.revision);
}

/** A StatefulSet's status names the fully rolled-out revision and the one in progress. A DaemonSet's names none. */
function readyPodsOf({ status }: JsonObject, kept: JsonObject): Pick<Revision, "readyPods"> {
  const [name, whole] = [textAt(kept, "metadata", "name"), textAt(status, "currentRevision")];
  if (whole === "") return {};
  const ready = numberAt(status, 0, "readyReplicas");
  const ofWhole = whole === textAt(status, "updateRevision") ? ready : numberAt(status, 0, "currentReplicas");
  if (name === whole) return { readyPods: Math.min(ready, ofWhole) };
  return { readyPods: name === textAt(status, "updateRevision") ? Math.max(0, ready - ofWhole) : 0 };
}

const restartAnnotation = "kubectl.kubernetes.io/restartedAt";

/** Whether two templates start the same pods, ignoring the restart timestamp. */
export function startsTheSame(a: JsonObject, b: JsonObject): boolean {
  return canonicalJson(withoutRestartTime(a)) === canonicalJson(withoutRestartTime(b));
}

/** A template without the date that a restart writes. */
export function withoutRestartTime(template: JsonObject): JsonObject {
  const { [restartAnnotation]: _at, ...annotations } = mapAt(template, "metadata", "annotations");
  const { annotations: _all, ...metadata } = mapAt(withoutHash(template), "metadata");
  return normalizeObject({
    ...template,
    metadata: { ...metadata, ...(Object.keys(annotations).length === 0 ? {} : { annotations }) },
  });
}

/**
 * Among the revisions that differ from this template, returns the newest with ready pods, else the newest, else null.
 */
export function lastReady(revisions: readonly Revision[], template: JsonObject): Revision | null {
  const others = revisions.toReversed().filter((one) => !startsTheSame(one.template, template));
  return others.find(({ readyPods = 0 }) => readyPods > 0) ?? others[0] ?? null;
}

/**
 * The revision that an undo goes to: the second highest when none is named, else the one that has or had that number. Refuses with
 * `no-history` or `no-such-revision`, where kubectl does (polymorphichelpers/rollback.go).
 */
export function undoTarget(revisions: readonly Revision[], toRevision: number | undefined): Revision | Refusal {
  const list = revisions.map((one) => one.revision).join(", ");
  if (toRevision !== undefined && toRevision !== 0) {
    const found = revisions.find((one) => numbersOf(one).includes(toRevision));
    if (found !== undefined) return found;
    const message = `There is no revision ${toRevision}.`;
    return refuse("no-such-revision", message, list === "" ? "There is no history." : `The history has ${list}.`);
  }
  const previous = revisions.toSorted((a, b) => b.revision - a.revision)[1];
  if (previous !== undefined) return previous;
  const only = list === "" ? "There is no revision history" : `There is only revision ${list}`;
  return refuse("no-history", `${only}, so there is nothing to roll back to.`, "");
}

/** Its number, and those that it had before: an undo gives an old ReplicaSet a new one. */
export function numbersOf({ revision, annotations }: Revision): readonly number[] {
  const former = ["deployment.kubernetes.io", "rollout.argoproj.io"].flatMap((owner) =>
    textAt(annotations, `${owner}/revision-history`).split(","),
  );
  return [...former.filter((text) => /^\d{1,15}$/.test(text)).map(Number), revision];
}

/** A template as an undo writes and compares it: without the label pod-template-hash. */
export function withoutHash(template: JsonObject): JsonObject {
  const labels = at(template, "metadata", "labels");
  if (!isJsonObject(labels) || !Object.hasOwn(labels, hashLabel)) return template;
  const kept = Object.fromEntries(Object.entries(labels).filter(([key]) => key !== hashLabel));
  return { ...template, metadata: { ...mapAt(template, "metadata"), labels: kept } };
}

/** The annotations of a Deployment after an undo: the ReplicaSet's, except the six that stay the Deployment's own. */
export function undoneAnnotations(deployment: JsonObject, target: Revision): JsonObject {
  const annotations: Record<string, Json> = {};
  for (const [key, value] of Object.entries(mapAt(deployment, "metadata", "annotations"))) {
    if (keptAnnotations.has(key)) annotations[key] = value;
  }
  for (const [key, value] of Object.entries(target.annotations)) {
    if (!keptAnnotations.has(key)) annotations[key] = value;
  }
  return annotations;
}

/** Whether the object's controller owner reference names the owner's uid (metav1.IsControlledBy). */
export function isControlledBy(object: JsonObject, owner: JsonObject): boolean {
  const uid = textAt(owner, "metadata", "uid");
  if (uid === "") return false;
  return listAt(object, "metadata", "ownerReferences").some(
    (reference) => at(reference, "controller") === true && textAt(reference, "uid") === uid,
  );
}

/** The images of a pod template's containers, init containers first. */
export function imagesOf(template: Json | undefined): readonly string[] {
  const containers = listContainers(at(template, "spec"), "init-first");
  return containers.map((container) => textAt(container, "image"));
}

function revisionOf(source: JsonObject, revision: number, template: JsonObject, data: JsonObject | null): Revision {
  const createdAt = Date.parse(textAt(source, "metadata", "creationTimestamp"));
  return {
    revision,
    name: textAt(source, "metadata", "name"),
    changeCause: textAt(source, "metadata", "annotations", "kubernetes.io/change-cause"),
    template,
    images: imagesOf(template),
    createdAt: Number.isNaN(createdAt) ? 0 : createdAt,
    annotations: mapAt(source, "metadata", "annotations"),
    data,
  };
}

/** The revision for which a ReplicaSet with these annotations was created, or "": an undo gives an old one a new number. */
export function firstRevisionOf(annotations: JsonObject): string {
  const owner = Object.hasOwn(annotations, revisionAnnotation) ? "deployment.kubernetes.io" : "rollout.argoproj.io";
  const [first] = textAt(annotations, `${owner}/revision-history`).split(",");
  return first || textAt(annotations, `${owner}/revision`);
}
