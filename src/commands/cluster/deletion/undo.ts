// Says what brings deleted objects back: a manifest only where the card shows all of it, and it is all that there was.

import { sameJson } from "../../../core/json/digest.ts";
import { textAt } from "../../../core/json/json.ts";
import { resourceName } from "../../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../../core/policy/built-in-groups.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Undo } from "../../../core/records/plan.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { isFinished } from "../../../kubernetes/drain.ts";
import { controllerReference } from "../../../kubernetes/gitops/claimed-owners.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { podWorkloadKey } from "../../../kubernetes/pod-workload.ts";
import { asShown } from "../patches/hidden.ts";

const maxNamed = 3;

/** `hide` hides the copies of a deleted Secret's values, as the card does. */
export function deletionUndo(objects: readonly Live[], hide: Cluster["hide"]): Undo {
  const contents = objects.map(({ object }) => normalizeObject(object));
  const shown = hide(contents).map(asShown);
  const obstacles = objects.map((live, index) => {
    const isShown = sameJson(contents[index], shown[index]);
    return findLoss(live, objects) ?? (isShown ? null : "The bot can't restore hidden values.");
  });

  const reasons = [...new Set(obstacles.filter((obstacle) => obstacle !== null))];
  const restorable = objects.filter((_, index) => obstacles[index] === null);
  if (restorable.length === 0) return { kind: "none", because: ["not possible.", ...reasons].join(" ") };

  const caveats = [...new Set(restorable.flatMap(findCaveat))];
  if (reasons.length === 0) {
    const what = objects.length === 1 ? "the object's manifest" : "the objects' manifests";
    return { kind: "none", because: [`apply ${what} again.`, ...caveats].join(" ") };
  }

  const names = restorable.map(({ ref }) => `${ref.kind.kind} ${ref.name}`);
  const advice = `apply the manifest of ${formatList(names, maxNamed)} again.`;
  return { kind: "none", because: [advice, ...caveats, "The rest has no undo.", ...reasons].join(" ") };
}

const losses: Readonly<Record<string, string>> = {
  secrets: "The bot can't restore a Secret's values.",
  persistentvolumeclaims: "A new claim does not get the old one's data.",
  persistentvolumes: "The bot can't restore a volume's data.",
  nodes: "A node registers again only when its kubelet restarts, and without its pods.",
  namespaces: "The bot keeps no copy of what is in a namespace.",
  "customresourcedefinitions.apiextensions.k8s.io": "The bot keeps no copy of a definition's objects.",
  "jobs.batch": "A new Job would run from the start.",
};

/** Each sentence holds for one object and for several. */
function findLoss(live: Live, all: readonly Live[]): string | null {
  const resource = resourceName(live.ref);
  if (resource === "pods") return sayWhatFollows(live, all);

  const controller = controllerKind(live);
  const loss = losses[resource];
  if (controller === "" || resource === "jobs.batch") return loss ?? null;
  return [loss ?? [], `The ${controller} decides whether to create a new ${live.ref.kind.kind}.`].flat().join(" ");
}

const controllerKind = ({ object }: Live): string => textAt(controllerReference(object), "kind");

const afterPods: ReadonlyMap<string, string> = new Map([
  ["", "Nothing replaces a pod that has no controller."],
  ["ReplicaSet", "The ReplicaSet starts new pods, with other names, until it has enough."],
  ["ReplicationController", "The ReplicationController starts new pods, with other names, until it has enough."],
  ["StatefulSet", "The StatefulSet starts a new pod of the same name once the old one is gone."],
  ["DaemonSet", "The DaemonSet starts a new pod on the same node."],
  ["Job", "The Job counts a deleted pod as failed, and starts another only if it has retries left."],
  ["Node", "The kubelet keeps a static pod running, and lists it again."],
]);

function sayWhatFollows(pod: Live, all: readonly Live[]): string {
  if (isFinished(pod.object)) return "The logs of a finished pod go with it.";

  const controller = controllerKind(pod);
  const owners = [podWorkloadKey(pod.object), `${controller}/${textAt(controllerReference(pod.object), "name")}`];
  const isOwner = ({ ref }: Live): boolean =>
    ref.namespace === pod.ref.namespace && owners.includes(`${ref.kind.kind}/${ref.name}`);
  if (all.some(isOwner)) return "Nothing replaces a pod whose workload is deleted too.";

  return afterPods.get(controller) ?? `The ${controller} decides whether to start a new pod.`;
}

/** What a new object of the same manifest lacks. */
function findCaveat({ ref }: Live): readonly string[] {
  if (!isBuiltInGroup(ref.kind.group)) return ["That restores no data."];
  if (resourceName(ref) === "services") return ["A new Service may get other addresses."];
  return resourceName(ref) === "serviceaccounts" ? ["A ServiceAccount's old tokens stay invalid."] : [];
}
