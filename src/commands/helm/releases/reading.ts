// Shared code of the Helm read verbs: policy checks on release Secrets, and long text as a file.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { type Message, message, type Part } from "../../../core/messages/message.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Helm, RevisionHead } from "../../../core/ports/helm.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Target } from "../../../core/verbs/params.ts";
import {
  type FoundRelease,
  findRelease,
  type HelmPorts,
  type ReleaseArgs,
  releaseSecretRef,
} from "../../../features/helm/model/release.ts";
import { clusterFor, listIn, scopeIn } from "../../../kubernetes/live/cluster-scope.ts";

export const readNeeds = ["clusters", "manifests", "checks"] as const;
type ReadPorts = HelmPorts & Pick<Ports, "checks">;

export function checkSecretAccess({ checks }: ReadPorts, cluster: Cluster, namespace: string | null): Refusal | null {
  return toPolicyRefusal(checks.denies("get", [listIn(cluster, namespace, "secret")], { kind: "secrets" }));
}

function toPolicyRefusal(why: string | null): Refusal | null {
  return why === null
    ? null
    : refuse("denied-by-policy", `Helm releases are read from Secrets. ${why}`, "What you may do: `/ops whoami`");
}

/** Without -n, picks `default` if it has the release, as Helm does, or else the only namespace where `helm list` shows it. */
async function chooseNamespace(ports: ReadPorts, args: ReleaseArgs): Promise<string | undefined | Refusal> {
  const cluster = clusterFor(ports.clusters, args.cluster);
  if (args.namespace !== undefined || isRefusal(cluster) || checkSecretAccess(ports, cluster, null) !== null)
    return args.namespace;
  if (ports.checks.denies("helm list", [scopeIn(cluster, null)]) !== null) return undefined;
  const all = await (await cluster.helm(ports.manifests)).releases(null, () => undefined);
  if (isRefusal(all)) return all.code === "cluster-forbids" ? undefined : all;
  const namespaces = all.filter(({ name }) => name === args.release).map(({ namespace }) => namespace);
  if (namespaces.includes("default")) return "default";
  if (namespaces.length <= 1) return namespaces[0];
  return refuse(
    "ambiguous-target",
    `${namespaces.length} namespaces of ${cluster.info.name} have a Helm release ${args.release}: ${namespaces.slice(0, 10).join(", ")}.`,
    `Add one of them with -n, as in \`/ops helm status ${args.release} -n ${namespaces[0]} --cluster ${cluster.info.name}\``,
  );
}

/** A release is read from Secrets, so policy rules on Secrets apply. */
export async function looksAtRelease(ports: ReadPorts, args: ReleaseArgs): Promise<readonly Target[] | Refusal> {
  const cluster = clusterFor(ports.clusters, args.cluster);
  if (isRefusal(cluster)) return cluster;
  const namespace = (await chooseNamespace(ports, args)) ?? "default";
  if (isRefusal(namespace)) return namespace;
  const object = await releaseSecretRef(cluster, { namespace, name: args.release, revision: 1 });
  return isRefusal(object) ? object : [{ kind: "object", object }];
}

/** Finds the release, if the policy lets the person list and describe its Secrets. */
export async function findReadableRelease(ports: ReadPorts, args: ReleaseArgs): Promise<FoundRelease | Refusal> {
  const namespace = await chooseNamespace(ports, args);
  if (isRefusal(namespace)) return namespace;
  const found = await findRelease(ports, { ...args, namespace });
  if (isRefusal(found)) return found;
  const object = await releaseSecretRef(found.cluster, found.newest);
  if (isRefusal(object)) return object;
  const denied = toPolicyRefusal(ports.checks.denies("describe", [{ kind: "object", object }]));
  return denied ?? checkSecretAccess(ports, found.cluster, object.namespace) ?? found;
}

/** Two at a time, since each may unpack to 16 MB. One damaged revision does not hide the others. */
export function readSummaries(helm: Helm, heads: readonly RevisionHead[]) {
  return mapConcurrently(heads, 2, async (head) => {
    const summary = await helm.summary(head);
    return isRefusal(summary) ? { chart: "(unreadable)", appVersion: "", description: "" } : summary;
  });
}

const maxInlineLength = 2_500;

export function textMessage(title: string, name: string, text: string): Message {
  const heading: Part = { kind: "heading", icon: "info", text: title };
  if (text.length <= maxInlineLength) return message(title, [heading, { kind: "code", text }]);
  return message(title, [heading, { kind: "text", text: ["It is in the attached file."] }], [{ name, title, text }]);
}
