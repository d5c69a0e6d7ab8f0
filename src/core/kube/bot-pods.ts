// Recognizes the pods in which a command could reach a bot's tokens, keys or audit log, and so get around every approval.

import type {
  V1Deployment,
  V1LocalObjectReference,
  V1PersistentVolumeClaimVolumeSource,
  V1PodTemplateSpec,
  V1SecretVolumeSource,
} from "@kubernetes/client-node";
import type { Json } from "../json/json.ts";
import type { Clusters } from "../ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../refusal.ts";
import { listContainers } from "./containers.ts";
import { at, type Field, isJsonObject, type Kube, type KubeValue, listAt, textAt } from "./fields.ts";
import type { Locator } from "./kube.ts";

const nameLabel = "app.kubernetes.io/name";
/** The names that deploy/ gives to pods and service accounts, in any installation. */
const partName = /^countersign(-maintenance|-backup|-reaper(-.+)?)?$/;
/** Where bots and their grants are by default. A bot's database or Redis there has no mark of its own. */
export const isBotNamespace = (namespace: string): boolean => /^countersign(-|$)/.test(namespace);
const botImage = /(^|\/)countersign(:[^/]*|@.*)?$/;
const maxBots = 50;

/**
 * `pod` is a pod or a pod template. The bots are listed with the bot's own rights, because a person who can't see them must
 * be refused too.
 */
export async function refuseBotPod(
  clusters: Clusters,
  { cluster: name, namespace }: Pick<Locator, "cluster" | "namespace">,
  pod: KubeValue<V1PodTemplateSpec>,
): Promise<Refusal | null> {
  const marked = checkNotBotPod(pod, namespace ?? "", []);
  if (marked !== null) return marked;
  const cluster = clusters.as({ kind: "bot" }).get(name);
  if (cluster === null) return refuse("no-such-cluster", `There is no cluster ${name}.`, "Request it again.");
  const kind = await cluster.kindOf("deployments.apps");
  if (isRefusal(kind)) return kind;
  const bots = await cluster.list({ kind, namespace, labelSelector: `${nameLabel}=countersign`, limit: maxBots });
  if (isRefusal(bots)) return bots;
  if (bots.next !== undefined) return botPodRefusal(`its namespace has more than ${maxBots} bots`);
  return checkNotBotPod(pod, namespace ?? "", bots.items);
}

/** `bots` are the Deployments of bots in the pod's namespace. They are there also while no bot runs. */
export function checkNotBotPod(
  pod: KubeValue<V1PodTemplateSpec>,
  namespace: string,
  bots: readonly Kube<V1Deployment>[],
): Refusal | null {
  const reason = findMark(pod, namespace) ?? findShared(pod, bots);
  return reason === null ? null : botPodRefusal(reason);
}

function botPodRefusal(reason: string): Refusal {
  return refuse(
    "denied-by-policy",
    `No command runs in this pod: ${reason}. It could get around the approvals there.`,
    "No rule changes that. The bot's admin can use kubectl.",
  );
}

function findMark(pod: KubeValue<V1PodTemplateSpec>, namespace: string): string | null {
  if (isBotNamespace(namespace)) return `the namespace ${namespace} belongs to a Countersign bot`;
  const containers = listContainers(at(pod, "spec"), "all");
  const variables = containers.flatMap((container) => listAt(container, "env"));
  const isPart =
    [textAt(pod, "metadata", "labels", nameLabel), serviceAccountName(pod)].some((name) => partName.test(name)) ||
    containers.some((container) => botImage.test(textAt(container, "image"))) ||
    variables.some((variable) => textAt(variable, "name") === "COUNTERSIGN_CONFIG");
  return isPart ? "it is part of a Countersign bot" : null;
}

function findShared(pod: KubeValue<V1PodTemplateSpec>, bots: readonly Kube<V1Deployment>[]): string | null {
  const ofBots = bots.flatMap((bot) => [
    ...listUsedObjects(at(bot, "spec", "template") ?? null),
    // The claim outlives the bot's use of it.
    `volume ${textAt(bot, "metadata", "name")}-backups`,
  ]);
  const shared = listUsedObjects(pod).find((used) => ofBots.includes(used));
  return shared === undefined ? null : `it shares the ${shared} with a Countersign bot`;
}

function serviceAccountName(pod: KubeValue<V1PodTemplateSpec>): string {
  return textAt(pod, "spec", "serviceAccountName") || textAt(pod, "spec", "serviceAccount") || "default";
}

/** Secrets for pulling images are left out, since no container can read them. */
function listUsedObjects(pod: KubeValue<V1PodTemplateSpec>): readonly string[] {
  const sources = listContainers(at(pod, "spec"), "all").flatMap((container) => [
    ...listAt(container, "env").map((variable) => at(variable, "valueFrom") ?? null),
    ...listAt(container, "envFrom"),
  ]);
  return [
    `service account ${serviceAccountName(pod)}`,
    ...findReferences([...sources, ...listAt(pod, "spec", "volumes")]),
  ];
}

/** Searches all depths, since projected volumes and each storage driver nest their references in their own way. */
function findReferences(value: Json): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(findReferences);
  if (!isJsonObject(value)) return [];
  return Object.entries(value).flatMap(([key, inner]: [string, KubeValue<V1LocalObjectReference>]) => {
    if (key === ("secretName" satisfies Field<V1SecretVolumeSource>)) return [`Secret ${String(inner)}`];
    if (key === ("claimName" satisfies Field<V1PersistentVolumeClaimVolumeSource>)) return [`volume ${String(inner)}`];
    if (key === "secretProviderClass") return [`SecretProviderClass ${String(inner)}`];
    const name = /^secret$|secret(Key)?Ref$/i.test(key) ? textAt(inner, "name") : "";
    return name === "" ? findReferences(inner) : [`Secret ${name}`];
  });
}
