// Finds scheduled pods that are stuck before their first container starts, on a volume or on the network.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { changedAt } from "../../../kubernetes/health/conditions.ts";
import { isKilledAtStart } from "../../../kubernetes/health/container-trouble.ts";
import { containersOf, isWanted } from "../../../kubernetes/health/containers.ts";
import { firstSeen } from "../../../kubernetes/health/events.ts";
import { pullUnderWay } from "../../../kubernetes/health/starting.ts";
import { brief } from "../brief.ts";
import type { Cause } from "../cause.ts";
import type { Next } from "../finding.ts";
import { nameOf } from "../named.ts";
import { formatPodCount, type Group, groupPodsBySymptom, onWorkload } from "../pod-groups.ts";
import { isReady } from "../release.ts";
import { oneNodeEvidence } from "../restarts.ts";
import type { World } from "../world.ts";
import { isBeforeFirstStart, lackingIn } from "./missing-settings.ts";

/** Volumes are attached and mounted within this time, even if the previous pod has just been deleted. */
const creatingMs = 2 * minuteMs;

/** The kubelet's and the attach/detach controller's reasons for events. */
const reasons: Readonly<Record<string, "mount" | "attach" | "sandbox">> = {
  FailedMount: "mount",
  FailedMapVolume: "mount",
  FailedAttachVolume: "attach",
  FailedCreatePodSandBox: "sandbox",
  NetworkNotReady: "sandbox",
};

interface Hangs {
  readonly key: string;
  readonly since: number | null;
  readonly said: string;
  readonly volume: string;
  readonly node: string;
}

function hangs(world: World, pod: KubeObject): Hangs | null {
  const waits = containersOf(pod).some(({ waits }) => ["ContainerCreating", "PodInitializing"].includes(waits));
  if (!isWanted(pod) || !waits || !isBeforeFirstStart(pod) || textAt(pod, "spec", "nodeName") === "") return null;
  // A mount timeout is less informative than the failure before it.
  const told = world
    .events(nameOf(pod))
    .filter((event) => Object.hasOwn(reasons, textAt(event, "reason")))
    .toSorted((a, b) => Number(isVague(a)) - Number(isVague(b)));
  const [event] = told;
  const began = changedAt(pod, "PodScheduled") ?? (event === undefined ? null : firstSeen(event));
  if (event === undefined || began === null || world.at - began <= creatingMs) return null;
  const said = textAt(event, "message").trim();
  // A missing ConfigMap or Secret has its own cause.
  if (lackingIn(said, pod) !== null || pullUnderWay(world, pod) !== undefined) return null;
  const kind = reasons[textAt(event, "reason")] ?? "mount";
  const volume = /volume "([^"]+)"|unmounted volumes=\[(\S+?)\]/.exec(said);
  const named = volume?.[1] ?? volume?.[2] ?? "";
  // People know a PersistentVolume by its claim.
  const claim = world
    .all("PersistentVolumeClaim")
    .find((one) => named !== "" && textAt(one, "spec", "volumeName") === named);
  const name = claim === undefined ? named : nameOf(claim).name;
  const isElsewhere = /^Multi-Attach error|^Waiting for detach/.test(said);
  return {
    key: isElsewhere ? "elsewhere" : kind,
    since: began,
    said,
    volume: name,
    node: textAt(pod, "spec", "nodeName"),
  };
}

/** True if an event of the pod is one that these causes, or those of missing settings, report. */
export const hasOwnCause = (world: World, pod: KubeObject): boolean =>
  isBeforeFirstStart(pod) &&
  pullUnderWay(world, pod) === undefined &&
  world.events(nameOf(pod)).some((event) => Object.hasOwn(reasons, textAt(event, "reason")));

const isVague = (event: KubeObject): boolean => textAt(event, "message").startsWith("Unable to attach or mount");

const hanging = (
  key: string,
  words: Pick<Cause, "slug" | "means" | "fix"> & { readonly says: (hangs: Hangs) => string },
  next: (world: World, group: Group<Hangs>) => readonly Next[],
): Cause => ({
  slug: words.slug,
  means: words.means,
  fix: words.fix,
  layer: "pod",
  shownBy: "Kubernetes' events about a pod that stays in ContainerCreating.",
  find: (world) =>
    groupPodsBySymptom(world, (pod) => {
      const found = hangs(world, pod);
      return found?.key === key ? found : null;
    }).map((group) => ({
      ...onWorkload(group),
      says: `${formatPodCount(world, group)} can't start: ${words.says(group.sign)}`,
      evidence: [{ says: group.sign.said, weight: 85 }, ...oneNodeEvidence(world, group)],
      next: next(world, group),
    })),
});

const volumeText = ({ volume }: Hangs): string => (volume === "" ? "a volume" : `the volume ${volume}`);

const events = (_: World, { pods, workload }: Group<Hangs>): readonly Next[] => [
  { kind: "run", label: "Events", verb: "events", on: nameOf(pods[0] ?? workload) },
];

/** Returns next steps for the pod that still holds the volume, if the event names it. A ready pod is left alone. */
function holders(world: World, { sign, workload }: Group<Hangs>): readonly Next[] {
  const named = /used by pod\(s\) (\S+(?:, \S+)*)/.exec(sign.said)?.[1]?.split(", ") ?? [];
  const namespace = textAt(workload, "metadata", "namespace");
  const pods = named.map((name) => world.get({ kind: "Pod", namespace, name })).filter((pod) => pod !== undefined);
  if (pods.some((pod) => isReady(pod) && world.workload(pod) === workload))
    return [
      { kind: "edit", says: "Set strategy.type to Recreate: the old pod keeps the volume that the new one needs." },
    ];
  const idle = pods.filter((pod) => isWanted(pod) && !isReady(pod)).map(nameOf);
  return [
    ...idle.slice(0, 2).map((on): Next => ({ kind: "run", label: `Delete ${on.name}`, verb: "delete", on })),
    {
      kind: "edit",
      says: "End the pod that has the volume. If its node is gone for good, delete the node's VolumeAttachment.",
    },
  ];
}

export const notCreated: readonly Cause[] = [
  hanging(
    "elsewhere",
    {
      slug: "volume-attached-elsewhere",
      means: "A pod's volume can be on one node only, and another node still has it.",
      fix: "See whether the old pod still runs, or its node is gone. Workloads with such a volume need the strategy Recreate.",
      says: (found) => `another node still has ${volumeText(found)}, which is needed on ${found.node}`,
    },
    holders,
  ),
  hanging(
    "attach",
    {
      slug: "volume-not-attached",
      means: "The storage system can't attach a pod's volume to its node.",
      fix: "Read the storage system's words in the event.",
      says: (found) => `${volumeText(found)} can't be attached to node ${found.node}`,
    },
    events,
  ),
  hanging(
    "mount",
    {
      slug: "volume-not-mounted",
      means: "The kubelet can't mount a pod's volume.",
      fix: "Read the kubelet's words in the event: a wrong path or type, a server that does not answer, or a driver that does not run.",
      says: (found) => `${volumeText(found)} can't be mounted on node ${found.node}`,
    },
    events,
  ),
  hanging(
    "sandbox",
    {
      slug: "pod-network-fails",
      means: "A node can't set up the network or the sandbox of new pods.",
      fix: "See whether the network plugin's pod on that node runs, and whether addresses are left.",
      says: ({ said, node }) =>
        /no (?:available )?(?:IP|addresses)|failed to (?:allocate|assign an IP)|exhausted/i.test(said)
          ? `the network plugin has no address left on node ${node}`
          : isKilledAtStart(said)
            ? "the memory limit is too low even for the sandbox, as with the unit m instead of Mi"
            : /network|cni/i.test(said)
              ? `the network plugin fails on node ${node}`
              : `the container runtime of node ${node} can't create the sandbox: ${brief(said.replace(/^.*desc = /s, ""), 160)}`,
    },
    events,
  ),
];
