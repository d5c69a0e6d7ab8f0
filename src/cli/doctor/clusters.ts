// Checks that each cluster is reachable, and reports its version and how the bot signs in there.

import type { Config } from "../../core/config/config.ts";
import { detailOf } from "../../core/refusal.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { isTooOldKubernetes, oldestKubernetesMinor } from "../../kubernetes/server-version.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";

export const checkClusters: Check = async ({ clusters, config }) => [
  ...clusters.map(reachabilityFinding),
  ...clusters.filter(({ version }) => isTooOldKubernetes(version)).map(oldVersionFinding),
  ...duplicateFindings(clusters, config),
];

function reachabilityFinding(cluster: InspectedCluster): Finding {
  const { name, trouble, version, signsInBy, user } = cluster;
  const topic = `cluster ${name}`;
  if (trouble !== null) return fail(topic, trouble, connectionFix(cluster));
  const asUser = user === undefined ? "" : `, as ${user}`;
  return ok(topic, `Reachable, version ${version}.${signsInBy ? ` The bot signs in by ${signsInBy}${asUser}.` : ""}`);
}

function oldVersionFinding({ name, version }: InspectedCluster): Finding {
  return warn(
    `version of ${name}`,
    `It is ${version}, and Countersign supports Kubernetes 1.${oldestKubernetesMinor} and newer.`,
    "Upgrade the cluster: see docs/start/versions.md.",
  );
}

function duplicateFindings(clusters: readonly InspectedCluster[], config: Config): readonly Finding[] {
  const environmentOf = ({ name }: InspectedCluster) =>
    config.clusters.find((cluster) => cluster.name === name)?.environment;
  return clusters.flatMap((cluster) => {
    const first = clusters.find(({ uid }) => uid !== undefined && uid === cluster.uid) ?? cluster;
    if (environmentOf(first) === environmentOf(cluster)) return [];
    const message = `It is the same cluster as ${first.name}, so people can choose between the rules of two environments.`;
    return [
      warn(
        `cluster ${cluster.name}`,
        message,
        "Check its context. If this is meant, limit the rules of each to its namespaces.",
      ),
    ];
  });
}

const docsPage = "docs/operate/cluster-credentials.md";

function connectionFix({ refusal, signsInBy, isKubeconfigRefused }: InspectedCluster): string {
  if (isKubeconfigRefused === true)
    return `Correct the kubeconfig or the cluster's keys in the configuration: ${docsPage}`;
  if (signsInBy !== undefined && refusal !== undefined && detailOf(refusal, "http-status")?.status === 401)
    return `The cluster does not accept the credential of ${signsInBy}. Give that identity access, on EKS by an access entry: ${docsPage}`;
  if (signsInBy !== undefined && refusal?.cause === "no-credential") return `Set up ${signsInBy}: ${docsPage}`;
  return "Check the kubeconfig's context, address, certificate and token: kubectl --kubeconfig FILE --context NAME version";
}
