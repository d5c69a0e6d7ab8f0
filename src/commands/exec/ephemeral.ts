// Builds the plan of a command in an ephemeral container, from a listed image.

import type {
  V1Container,
  V1ContainerStatus,
  V1Pod,
  V1PodSecurityContext,
  V1SeccompProfile,
  V1SecurityContext,
} from "@kubernetes/client-node";
import { patchChange } from "../../changes/drafts/change.ts";
import type { Json } from "../../core/json/json.ts";
import { ephemeralContainerName, escapeExpansion } from "../../core/kube/command-pods.ts";
import { containerStatuses, listContainers } from "../../core/kube/containers.ts";
import { at, type Field, type Kube, type KubeValue, listAt, mapAt, textAt } from "../../core/kube/fields.ts";
import { pathOf } from "../../core/kube/kube.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isPodCommand, type PodCommandInput } from "../../core/records/pod-command.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { ChosenPod } from "../../kubernetes/live/choose-pod.ts";
import { draftPodCommand, type WantedCommand } from "./draft.ts";

/** The last part of a listed image's path stands for it, with or without its tag. Returns any other text as it is. */
export function resolveImage(typed: string, listed: readonly string[]): string | Refusal {
  if (listed.includes(typed)) return typed;
  const fitting = listed.filter((image) => {
    const tagged = image.replace(/@.*/, "").replace(/.*\//, "");
    return typed === tagged || typed === tagged.replace(/:.*/, "");
  });
  if (fitting.length <= 1) return fitting[0] ?? typed;
  return refuse("bad-argument", `--image ${typed} can mean several images.`, `Name one: ${fitting.join(", ")}`);
}

export function draftEphemeralCommand(
  chosen: ChosenPod,
  { image, ...wanted }: WantedCommand & { readonly image: string },
  { requestId }: CommandContext,
): Draft | Refusal {
  const inPod = draftPodCommand({ ...chosen, isInterchangeable: false }, wanted);
  if (isRefusal(inPod)) return inPod;
  const effect = inPod.changes.find(isPodCommand);
  if (effect === undefined) throw new Error("the plan of a command has no command");
  const { pod } = chosen;
  const podInput: KubeValue<PodCommandInput> = effect.input;
  const container = textAt(podInput, "container");
  const ephemeral = {
    // The cluster takes a name only once, so the command can't start twice.
    name: ephemeralContainerName(requestId ?? "manual"),
    image,
    command: escapeExpansion(wanted.command),
    targetContainerName: container,
    terminationMessagePolicy: "File",
    securityContext: buildSecurityContext(pod.object, container),
  };
  const patch = patchChange(pod, { spec: { ephemeralContainers: [ephemeral] } });
  const addition = { ...patch, call: { ...patch.call, path: pathOf(pod.ref, "ephemeralcontainers") } };
  const input: PodCommandInput = { ...wanted, mode: "ephemeral", container, image };
  return {
    ...inPod,
    changes: [addition, { ...effect, input }],
    goals: [{ kind: "effect", change: 1 }],
    highlights: describeReach(pod.object, container),
    verifyWithinMs: wanted.timeoutMs,
  };
}

const nobody = 65_534;

/** The user and the group are undefined where neither the pod's spec nor its status has them. */
function readTarget(pod: Kube<V1Pod>, target: string) {
  const isTarget = (item: KubeValue<V1Container | V1ContainerStatus>) => textAt(item, "name") === target;
  const own = mapAt(listContainers(pod.spec, "app-first").find(isTarget), "securityContext");
  const inherited = (field: Field<V1SecurityContext> & Field<V1PodSecurityContext>): Json | undefined =>
    own[field] ?? at(pod, "spec", "securityContext", field);
  const seen = mapAt(containerStatuses(pod, "app-first").find(isTarget), "user", "linux");
  return { own, inherited, user: inherited("runAsUser") ?? seen.uid, group: inherited("runAsGroup") ?? seen.gid };
}

/** Linux opens /proc/PID/root only to the same user and group, with all the capabilities of that process: ptrace(2). */
export function describeReach(pod: Kube<V1Pod>, target: string): readonly string[] {
  const { own, user, group } = readTarget(pod, target);
  const dropsAll = listAt(own, "capabilities", "drop").some((name) => String(name).toUpperCase() === "ALL");
  const hasCapabilities = own.privileged === true || !dropsAll || listAt(own, "capabilities", "add").length > 0;
  const outOfReach = `The files and variables of ${target} are out of its reach`;
  const hint = "To read them, run a command without --image.";
  if (user === 0 && hasCapabilities)
    return [`${outOfReach} while ${target} runs as root with capabilities, which the new container lacks. ${hint}`];
  if (user !== undefined && group !== undefined) return [];
  const ids = `user ${user ?? nobody} and group ${group ?? nobody}`;
  return [`${outOfReach} unless ${target} runs as ${ids}, which the cluster does not show. ${hint}`];
}

/** It has the target's user and no capabilities. The restricted level admits that, unless the target runs as root. */
export function buildSecurityContext(pod: Kube<V1Pod>, target: string): Kube<V1SecurityContext> {
  const { own, inherited, user, group } = readTarget(pod, target);
  // Without a user of its own it would get that of its image, which is usually root.
  const runAsUser = user ?? nobody;
  const profile: KubeValue<V1SeccompProfile> | undefined = inherited("seccompProfile");
  const seccomp = mapAt(profile);
  const copied: readonly Field<V1SecurityContext>[] = ["seLinuxOptions", "appArmorProfile", "readOnlyRootFilesystem"];
  return {
    ...Object.fromEntries(Object.entries(own).filter(([field]) => copied.some((name) => name === field))),
    runAsUser,
    runAsGroup: group ?? nobody,
    runAsNonRoot: runAsUser !== 0,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: seccomp.type === "Localhost" ? seccomp : { type: "RuntimeDefault" },
  };
}
