// Decides where a command runs: in a running container, in an ephemeral one beside it, or in a new Job.

import { refuseBotPod } from "../../core/kube/bot-pods.ts";
import { formatAccess } from "../../core/kube/call-access.ts";
import { fullName, type ObjectRef } from "../../core/kube/kube.ts";
import { roleForVerb } from "../../core/kube/role.ts";
import { defaultJobTimeoutMs, defaultTimeoutMs, maxPodTimeoutMs } from "../../core/named/time-limits.ts";
import type { Person } from "../../core/person.ts";
import { checkPodCommandsOpen, execVerb } from "../../core/policy/pod-commands.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import type { Draft } from "../../core/records/plan.ts";
import { findPodCommand } from "../../core/records/pod-command.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../core/refusal.ts";
import { formatDuration } from "../../core/time/duration.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { type ChosenPod, choosePod } from "../../kubernetes/live/choose-pod.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { draftPodCommand, type WantedCommand } from "./draft.ts";
import { draftEphemeralCommand, resolveImage } from "./ephemeral.ts";
import { draftJobCommand } from "./job-draft.ts";
import { type JobSource, readJobSource } from "./job-source.ts";

/** A WebSocket is opened with GET, and since Kubernetes 1.35 it needs `create` too. */
const execRights = { group: "", resource: "pods", subresource: "exec", verbs: ["get", "create"] } as const;
const jobRights = { group: "batch", resource: "jobs", verbs: ["create", "get", "delete"] } as const;
const ephemeralRights = { ...execRights, subresource: "ephemeralcontainers", verbs: ["get", "patch"] } as const;
export const commandAccess = [execRights, jobRights, { ...ephemeralRights, onlyWith: "images" }] as const;
/** The result is read with the person's own rights. */
const resultRights = [
  { group: "", resource: "pods", verbs: ["list", "get"] },
  { group: "", resource: "pods", subresource: "log", verbs: ["get"] },
] as const;

export interface WantedPlace {
  readonly target: ObjectRef;
  readonly job: boolean;
  readonly noWait: boolean;
  readonly image: string | undefined;
  readonly isFree: boolean;
  readonly timeoutMs: number | undefined;
  readonly hasScript: boolean;
}

export type CommandPlace =
  | { readonly mode: "exec"; readonly chosen: ChosenPod }
  | { readonly mode: "ephemeral"; readonly chosen: ChosenPod; readonly image: string }
  | { readonly mode: "job"; readonly source: JobSource; readonly noWait: boolean };

export async function observePlace(
  clusters: Clusters,
  wanted: WantedPlace,
  { person, approved = [] }: CommandContext,
): Promise<CommandPlace | Refusal> {
  const { target, isFree } = wanted;
  const cluster = requireCluster(clusters, target.cluster);
  if (isRefusal(cluster)) return cluster;
  const listed = cluster.info.podCommands?.images ?? [];
  const image = wanted.image === undefined ? undefined : resolveImage(wanted.image, listed);
  if (isRefusal(image)) return image;
  const unfit = checkPodCommandsOpen(cluster.info, { isFree, image }) ?? checkFlags(wanted);
  if (unfit !== null) return unfit;
  const { namespace } = target;
  if (wanted.job) {
    const source = await readJobSource(clusters, cluster, target);
    if (isRefusal(source)) return source;
    const refusal =
      (await checkRights(cluster, { person, namespace, approved: jobRights })) ??
      (await checkMayReadResult(cluster, person, namespace));
    return refusal ?? { mode: "job", source, noWait: wanted.noWait };
  }
  const chosen = await choosePod({ clusters, cluster, preferredUid: findPodCommand(approved)?.pod?.uid }, target);
  if (isRefusal(chosen)) return chosen;
  const { pod, owners } = chosen;
  const botPod = await refuseBotPod(clusters, (owners[0] ?? pod).ref, pod.object);
  if (botPod !== null) return botPod;
  if (image !== undefined)
    return (await checkMayReadResult(cluster, person, namespace)) ?? { mode: "ephemeral", chosen, image };
  const asked = { person, namespace, name: pod.ref.name, approved: execRights };
  return (await checkRights(cluster, asked)) ?? { mode: "exec", chosen };
}

export function draftCommand(
  place: CommandPlace,
  given: Omit<WantedCommand, "timeoutMs"> & { readonly timeoutMs: number | undefined },
  context: CommandContext,
): Draft | Refusal {
  const timeoutMs = given.timeoutMs ?? (place.mode === "job" ? defaultJobTimeoutMs : defaultTimeoutMs);
  const wanted = { ...given, timeoutMs };
  if (place.mode === "job") return draftJobCommand(place.source, { ...wanted, noWait: place.noWait }, context);
  if (place.mode === "exec") return draftPodCommand(place.chosen, wanted);
  return draftEphemeralCommand(place.chosen, { ...wanted, image: place.image }, context);
}

function checkFlags({ target, job, noWait, image, timeoutMs = 0, hasScript }: WantedPlace): Refusal | null {
  const bad = (message: string, hint: string) => refuse("bad-argument", message, hint);
  const { kind } = target.kind;
  if (job && image !== undefined)
    return bad("--job and --image can't be combined.", "A Job has the workload's image. Leave out one of them.");
  if (hasScript && (job || image !== undefined))
    return bad(
      `With ${job ? "--job" : "--image"} a command has no standard input, so it can't read a script.`,
      "Give the script as an argument: -- sh -c 'first; second'",
    );
  if (job) return kind === "Pod" ? bad("--job needs a workload's template.", "Name the pod's workload.") : null;
  if (noWait) return bad("--no-wait is only for the sidecars of a Job.", "Leave it out.");
  const needsJob = (message: string) =>
    image === undefined
      ? withFixes([{ job: "" }], bad(message, "Add --job."))
      : bad(message, "Use --job, not --image.");
  if (kind === "CronJob") return needsJob(`${fullName(target)} keeps no pod running.`);
  if (timeoutMs <= maxPodTimeoutMs) return null;
  return needsJob(`In a running pod, the time limit is at most ${formatDuration(maxPodTimeoutMs)}.`);
}

type Rights = typeof execRights | typeof jobRights | (typeof resultRights)[number];

interface Asked {
  readonly person: Person;
  readonly namespace: string | null;
  readonly name?: string;
}

async function findMissing(cluster: Cluster, asked: Asked, rights: Rights, role: string | null) {
  const { person, ...where } = asked;
  const { verbs, ...resource } = rights;
  for (const verb of verbs) {
    const review = await cluster.canI({ kind: "person", person, role }, { ...resource, ...where, verb });
    if (isRefusal(review)) return review;
    if (!review.allowed) return `${formatAccess({ ...resource, verb })} in ${where.namespace}`;
  }
  return null;
}

/** No dry run shows these, so only a review keeps people from approving what the cluster would refuse. */
async function checkRights(cluster: Cluster, { approved, ...asked }: Asked & { readonly approved: Rights }) {
  const missing = await findMissing(cluster, asked, approved, roleForVerb(execVerb));
  if (typeof missing !== "string") return missing;
  return refuse(
    "cluster-forbids",
    `Cluster ${cluster.info.name} would refuse the command even after its approval: the right to ${missing} is missing.`,
    `Ask the cluster's admin to apply the roles. To print them: countersign rbac --cluster ${cluster.info.name}`,
  );
}

async function checkMayReadResult(cluster: Cluster, person: Person, namespace: string | null): Promise<Refusal | null> {
  const all = await Promise.all(
    resultRights.map((rights) => findMissing(cluster, { person, namespace }, rights, null)),
  );
  const missing = all.find((one) => one !== null) ?? null;
  if (typeof missing !== "string") return missing;
  return refuse(
    "cluster-forbids",
    `The result could not be read: you lack the right to ${missing}.`,
    "Ask the cluster's admin for it, or leave out --job and --image.",
  );
}
