// Detects changes of workloads: images, pod template, replicas and pauses. Status changes are ignored.
import { createHash } from "node:crypto";
import { at, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import { shortImage } from "../../../kubernetes/images.ts";
import { createdAt, lastWritten } from "../../../kubernetes/writers.ts";
import type { ChangeDetector, DetectedChange, ObjectSnapshot } from "./tracker.ts";

interface Workload extends ObjectSnapshot {
  /** Increases with changes of the spec, not of the status. */
  readonly generation: number;
  /** -1 for kinds that have none. */
  readonly replicas: number;
  readonly isPaused: boolean;
  readonly images: readonly string[];
  readonly restartedAt: string;
  /** A Rollout restarts without a new template. */
  readonly restartAt?: string;
  /** A short digest of the pod template. */
  readonly template: string;
}

function keep(object: JsonObject): Workload {
  const template = mapAt(object, "spec", "template");
  const containers = [...listAt(template, "spec", "initContainers"), ...listAt(template, "spec", "containers")];
  return {
    written: lastWritten(object),
    generation: numberAt(object, 0, "metadata", "generation"),
    replicas: numberAt(object, -1, "spec", "replicas"),
    isPaused: at(object, "spec", "paused") === true,
    images: containers.map((one) => textAt(one, "image")),
    restartedAt: textAt(template, "metadata", "annotations", "kubectl.kubernetes.io/restartedAt"),
    ...(at(object, "spec", "restartAt") === undefined ? {} : { restartAt: textAt(object, "spec", "restartAt") }),
    template: createHash("sha256").update(JSON.stringify(template)).digest("base64").slice(0, 8),
  };
}

function changed(before: Workload, now: Workload): readonly DetectedChange[] {
  if (before.generation === now.generation) return [];
  const told: DetectedChange[] = [...ofTemplate(before, now)];
  if (now.restartAt !== undefined && before.restartAt !== now.restartAt) told.push({ what: "restarted" });
  if (before.replicas !== now.replicas)
    told.push({ what: "scaled", field: "replicas", from: String(before.replicas), to: String(now.replicas) });
  if (before.isPaused !== now.isPaused) told.push({ what: now.isPaused ? "paused" : "resumed" });
  return told.length === 0 ? [{ what: "changed" }] : told;
}

function ofTemplate(before: Workload, now: Workload): readonly DetectedChange[] {
  if (before.template === now.template) return [];
  if (before.images.join() !== now.images.join()) return [{ what: "image", ...imagesOf(before, now) }];
  return [{ what: before.restartedAt === now.restartedAt ? "template" : "restarted" }];
}

/** Only those that differ; with their registries where the rest is the same. */
function imagesOf({ images: before }: Workload, { images: now }: Workload): { readonly from: string; to: string } {
  const gone = before.filter((image, index) => image !== now[index]);
  const come = now.filter((image, index) => image !== before[index]);
  const [from, to] = [gone, come].map((images) => images.map(brief).join(", "));
  return from === to || from === undefined || to === undefined
    ? { from: gone.join(", "), to: come.join(", ") }
    : { from, to };
}

const brief = (image: string): string => shortImage(image).replace(/(@sha256:[0-9a-f]{8})[0-9a-f]+$/, "$1");

export const workloadsOf = (kind: string): ChangeDetector<Workload> => ({
  kind,
  keep,
  changed,
  created: ({ images }) => [{ what: "created", to: images.map(brief).join(", ") }],
  deleted: () => [{ what: "deleted" }],
  found: ({ written }, object) => [{ what: written - createdAt(object) < 2 ? "created" : "changed" }],
});
