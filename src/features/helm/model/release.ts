// Finds the Helm release that a command names, and its revisions.

import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Helm, RevisionHead } from "../../../core/ports/helm.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { formatReleaseArgs, type ReleaseName, releaseSecretName } from "../../../core/records/helm.ts";
import { hintOf, isRefusal, type Refusal, refuse, withHint } from "../../../core/refusal.ts";
import { type ArgsOf, flag, parsedFlag, parsedWord, wholeNumber } from "../../../core/verbs/params.ts";
import { clusterFor } from "../../../kubernetes/live/cluster-scope.ts";

/** Release and namespace names go into a label selector, a path and Helm's arguments. */
const readName = (text: string): string | Refusal =>
  /^[a-z0-9](?:[a-z0-9.-]{0,61}[a-z0-9])?$/.test(text)
    ? text
    : refuse(
        "bad-argument",
        `“${text}” is not the name of a release or a namespace.`,
        "Write it like this: `/ops helm status RELEASE -n NAMESPACE`",
      );

export const placeParams = {
  cluster: flag({ usage: "CLUSTER", summary: "which cluster" }),
  namespace: parsedFlag({ usage: "NAMESPACE", summary: "which namespace" }, readName),
};
export const releaseParams = {
  release: parsedWord({ usage: "RELEASE", summary: "the Helm release" }, readName),
  ...placeParams,
};
export const readRevision = wholeNumber({ usage: "REVISION", summary: "", min: 1, max: 999_999 });

export type HelmPorts = Pick<Ports, "clusters" | "manifests">;
export type ReleaseArgs = ArgsOf<typeof releaseParams>;

/** A release, which need not exist. */
export interface ReleaseSite extends ReleaseName {
  readonly cluster: Cluster;
  readonly helm: Helm;
  readonly history: readonly RevisionHead[];
  /** The arguments that name the release in a command. */
  readonly words: string;
  /** The release's name for use in a sentence. */
  readonly title: string;
}

export interface FoundRelease extends ReleaseSite {
  readonly newest: RevisionHead;
}

export async function findSite(ports: HelmPorts, args: ReleaseArgs): Promise<ReleaseSite | Refusal> {
  const cluster = clusterFor(ports.clusters, args.cluster);
  if (isRefusal(cluster)) return cluster;
  const release = { name: args.release, namespace: args.namespace ?? "default", cluster: cluster.info.name };
  const helm = await cluster.helm(ports.manifests);
  const history = await helm.history(release);
  if (isRefusal(history) && history.code === "cluster-forbids" && args.namespace === undefined)
    return withHint(["If the release is not in default, add -n NAMESPACE.", hintOf(history)], history);
  if (isRefusal(history)) return history;
  const title = `Helm release ${release.name} in ${release.namespace} on ${release.cluster}`;
  return { ...release, cluster, helm, history, title, words: formatReleaseArgs(release) };
}

export async function findRelease(ports: HelmPorts, args: ReleaseArgs): Promise<FoundRelease | Refusal> {
  const site = await findSite(ports, args);
  if (isRefusal(site)) return site;
  const [newest] = site.history;
  if (newest !== undefined) return { ...site, newest };
  return refuse(
    "no-such-target",
    `There is no ${site.title}.`,
    `${args.namespace === undefined ? "Add -n NAMESPACE. " : ""}All releases: \`/ops helm list -A --cluster ${site.cluster.info.name}\``,
  );
}

/** Without a number, returns the last earlier revision that was deployed. */
export function findRevision(
  { history, title, words }: FoundRelease,
  number: number | undefined,
): RevisionHead | Refusal {
  const hint = `Its revisions: \`/ops helm history ${words}\``;
  if (number !== undefined)
    return (
      history.find(({ revision }) => revision === number) ??
      refuse("no-such-revision", `${title} has no revision ${number}.`, hint)
    );
  const earlier = history.slice(1).find(({ status }) => status === "superseded" || status === "deployed");
  return earlier ?? refuse("no-history", `${title} has no earlier revision that was deployed.`, hint);
}

export async function releaseSecretRef(
  cluster: Cluster,
  { namespace, name, revision }: Pick<RevisionHead, "namespace" | "name" | "revision">,
): Promise<ObjectRef | Refusal> {
  const kind = await cluster.kindOfManifest("v1", "Secret");
  return isRefusal(kind)
    ? kind
    : { cluster: cluster.info.name, kind, namespace, name: releaseSecretName(name, revision), uid: "" };
}
