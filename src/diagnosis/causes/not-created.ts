// Finds scheduled pods that are stuck before their first container starts, on a volume or on the network.
import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { changedAt } from "../../kubernetes/health/conditions.ts";
import { isKilledAtStart } from "../../kubernetes/health/container-trouble.ts";
import { containersOf, isActivePod } from "../../kubernetes/health/containers.ts";
import { firstSeen } from "../../kubernetes/health/events.ts";
import { pullUnderWay } from "../../kubernetes/health/starting.ts";
import { redactAndShorten } from "../brief.ts";
import type { Cause } from "../cause.ts";
import { faultFields, type NextStep } from "../finding.ts";
import { nameOf } from "../object-names.ts";
import { formatPodCount, groupPodsBySymptom, type PodGroup, workloadFindingFields } from "../pod-groups.ts";
import { isReady } from "../release.ts";
import { oneNodeEvidence } from "../restarts.ts";
import type { Snapshot } from "../snapshot.ts";
import { isBeforeFirstStart, parseMissingSetting } from "./missing-settings.ts";

/** Volumes are attached and mounted within this time, even if the previous pod has just been deleted. */
const creationGraceMs = 2 * minuteMs;

/** The reasons of events from the kubelet and the attach/detach controller. */
const hangKindByReason: Readonly<Record<string, "mount" | "attach" | "sandbox">> = {
  FailedMount: "mount",
  FailedMapVolume: "mount",
  FailedAttachVolume: "attach",
  FailedCreatePodSandBox: "sandbox",
  NetworkNotReady: "sandbox",
};

interface Hang {
  readonly key: string;
  readonly since: number | null;
  readonly reported: string;
  readonly volume: string;
  readonly node: string;
}

function findHang(snapshot: Snapshot, pod: KubeObject): Hang | null {
  const waits = containersOf(pod).some(({ waits }) => ["ContainerCreating", "PodInitializing"].includes(waits));
  if (!isActivePod(pod) || !waits || !isBeforeFirstStart(pod) || textAt(pod, "spec", "nodeName") === "") return null;
  // A mount timeout is less informative than the failure before it.
  const events = snapshot
    .events(nameOf(pod))
    .filter((event) => Object.hasOwn(hangKindByReason, textAt(event, "reason")))
    .toSorted((a, b) => Number(isGenericMountTimeout(a)) - Number(isGenericMountTimeout(b)));
  const [event] = events;
  const scheduledAt = changedAt(pod, "PodScheduled") ?? (event === undefined ? null : firstSeen(event));
  if (event === undefined || scheduledAt === null || snapshot.at - scheduledAt <= creationGraceMs) return null;
  const reported = textAt(event, "message").trim();
  // A missing ConfigMap or Secret has its own cause.
  if (parseMissingSetting(reported, pod) !== null || pullUnderWay(snapshot, pod) !== undefined) return null;
  const kind = hangKindByReason[textAt(event, "reason")] ?? "mount";
  const volume = /volume "([^"]+)"|unmounted volumes=\[(\S+?)\]/.exec(reported);
  const volumeName = volume?.[1] ?? volume?.[2] ?? "";
  // People know a PersistentVolume by its claim.
  const claim = snapshot
    .all("PersistentVolumeClaim")
    .find((candidate) => volumeName !== "" && textAt(candidate, "spec", "volumeName") === volumeName);
  const name = claim === undefined ? volumeName : nameOf(claim).name;
  const isElsewhere = /^Multi-Attach error|^Waiting for detach/.test(reported);
  return {
    key: isElsewhere ? "elsewhere" : kind,
    since: scheduledAt,
    reported,
    volume: name,
    node: textAt(pod, "spec", "nodeName"),
  };
}

/** True if an event of the pod is one that these causes, or those of missing settings, report. */
export const hasVolumeOrSandboxEvent = (snapshot: Snapshot, pod: KubeObject): boolean =>
  isBeforeFirstStart(pod) &&
  pullUnderWay(snapshot, pod) === undefined &&
  snapshot.events(nameOf(pod)).some((event) => Object.hasOwn(hangKindByReason, textAt(event, "reason")));

const isGenericMountTimeout = (event: KubeObject): boolean =>
  textAt(event, "message").startsWith("Unable to attach or mount");

const defineCause = (
  key: string,
  details: Pick<Cause, "slug" | "means" | "fix"> & { readonly describe: (hang: Hang) => string },
  next: (snapshot: Snapshot, group: PodGroup<Hang>) => readonly NextStep[],
): Cause => ({
  slug: details.slug,
  means: details.means,
  fix: details.fix,
  layer: "pod",
  shownBy: "Kubernetes' events about a pod that stays in ContainerCreating.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => {
      const found = findHang(snapshot, pod);
      return found?.key === key ? found : null;
    }).map((group) => ({
      ...workloadFindingFields(group),
      ...faultFields(`${formatPodCount(snapshot, group)} can't start`, details.describe(group.sign)),
      evidence: [{ message: group.sign.reported, weight: 85 }, ...oneNodeEvidence(snapshot, group)],
      involvesNode: !isKilledAtStart(group.sign.reported),
      next: next(snapshot, group),
    })),
});

const volumeText = ({ volume }: Hang): string => (volume === "" ? "a volume" : `the volume ${volume}`);

const eventsStep = (_: Snapshot, { pods, workload }: PodGroup<Hang>): readonly NextStep[] => [
  { kind: "run", label: "Events", verb: "events", on: nameOf(pods[0] ?? workload) },
];

/** Returns next steps for the pod that still holds the volume, if the event names it. A ready pod is left alone. */
function holderSteps(snapshot: Snapshot, { sign, workload }: PodGroup<Hang>): readonly NextStep[] {
  const named = /used by pod\(s\) (\S+(?:, \S+)*)/.exec(sign.reported)?.[1]?.split(", ") ?? [];
  const namespace = textAt(workload, "metadata", "namespace");
  const pods = named.map((name) => snapshot.get({ kind: "Pod", namespace, name })).filter((pod) => pod !== undefined);
  if (pods.some((pod) => isReady(pod) && snapshot.workload(pod) === workload))
    return [
      { kind: "edit", message: "Set strategy.type to Recreate: the old pod keeps the volume that the new one needs." },
    ];
  const unreadyHolders = pods.filter((pod) => isActivePod(pod) && !isReady(pod)).map(nameOf);
  return [
    ...unreadyHolders
      .slice(0, 2)
      .map((on): NextStep => ({ kind: "run", label: `Delete ${on.name}`, verb: "delete", on })),
    {
      kind: "edit",
      message: "End the pod that has the volume. If its node is gone for good, delete the node's VolumeAttachment.",
    },
  ];
}

export const notCreatedCauses: readonly Cause[] = [
  defineCause(
    "elsewhere",
    {
      slug: "volume-attached-elsewhere",
      means: "A pod's volume can be on one node only, and another node still has it.",
      fix: "See whether the old pod still runs, or its node is gone. Workloads with such a volume need the strategy Recreate.",
      describe: (found) => `another node still has ${volumeText(found)}, which is needed on ${found.node}`,
    },
    holderSteps,
  ),
  defineCause(
    "attach",
    {
      slug: "volume-not-attached",
      means: "The storage system can't attach a pod's volume to its node.",
      fix: "Read the storage system's words in the event.",
      describe: (found) => `${volumeText(found)} can't be attached to node ${found.node}`,
    },
    eventsStep,
  ),
  defineCause(
    "mount",
    {
      slug: "volume-not-mounted",
      means: "The kubelet can't mount a pod's volume.",
      fix: "Read the kubelet's words in the event: a wrong path or type, a server that does not answer, or a driver that does not run.",
      describe: (found) => `${volumeText(found)} can't be mounted on node ${found.node}`,
    },
    eventsStep,
  ),
  defineCause(
    "sandbox",
    {
      slug: "pod-network-fails",
      means: "A node can't set up the network or the sandbox of new pods.",
      fix: "See whether the network plugin's pod on that node runs, and whether addresses are left.",
      describe: ({ reported, node }) =>
        /no (?:available )?(?:IP|addresses)|failed to (?:allocate|assign an IP)|exhausted/i.test(reported)
          ? `the network plugin has no address left on node ${node}`
          : isKilledAtStart(reported)
            ? "the memory limit is too low even for the sandbox, as with the unit m instead of Mi"
            : /network|cni/i.test(reported)
              ? `the network plugin fails on node ${node}`
              : `the container runtime of node ${node} can't create the sandbox: ${redactAndShorten(reported.replace(/^.*desc = /s, ""), 160)}`,
    },
    eventsStep,
  ),
];
