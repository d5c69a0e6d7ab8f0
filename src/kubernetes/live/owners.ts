// Reads the GitOps app that an object names as its owner, and the app's source, with the person's own rights.

import type { V1ObjectMeta } from "@kubernetes/client-node";
import type { ArgoDestination } from "../../core/kube/argo-destination.ts";
import {
  at,
  type Field,
  type Kube,
  type KubeValue,
  listAt,
  mapAt,
  textAt,
  type WithObject,
} from "../../core/kube/fields.ts";
import { appKinds } from "../../core/kube/gitops-app.ts";
import type { ArgoSource, FluxReference, FluxSource, GitOpsApp } from "../../core/kube/gitops-shapes.ts";
import { fullName, type Kind, type KubeObject, type Locator } from "../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withDetail } from "../../core/refusal.ts";
import { isArgo, safeLine } from "../gitops/app.ts";
import { type Claim, isName } from "../gitops/claimed-owners.ts";
import { belongsToRelease, lacksInventory } from "../gitops/flux-release.ts";
import { listsObject, targetCluster } from "../gitops/inventory.ts";
import type { Live } from "./live.ts";

/** Where Argo CD's manifests install it. */
const defaultArgoNamespace = "argocd";

type ObjectName = Pick<Locator, "namespace" | "name"> & Pick<Kind, "group" | "kind">;

/** Also returns null if the kind is not installed or the person may not read it. */
export async function readIfPossible(
  cluster: Cluster | null,
  { group, kind: word, namespace, name }: ObjectName,
): Promise<Live | null> {
  const kinds = (await cluster?.kinds()) ?? [];
  const kind = isRefusal(kinds) ? undefined : kinds.find((k) => k.group === group && k.kind === word);
  if (cluster === null || kind === undefined || !isName(name)) return null;
  const object = await cluster.read({
    cluster: cluster.info.name,
    kind,
    namespace: kind.namespaced ? namespace : null,
    name,
  });
  return object === null || isRefusal(object) ? null : toLive(cluster, kind, object);
}

function toLive({ info }: Cluster, kind: Kind, object: KubeObject): Live {
  const meta = (key: Field<V1ObjectMeta>) => textAt(object, "metadata", key);
  return {
    object,
    ref: { cluster: info.name, kind, namespace: meta("namespace") || null, name: meta("name"), uid: meta("uid") },
  };
}

/** Returns null if no app of that name lists the object. The cluster's hubs are asked only if it has no such app itself. */
export async function provenOwner(clusters: Clusters, claim: Claim, owned: Locator): Promise<Live | null | Refusal> {
  const own = await findOwnerIn(clusters, { hub: owned.cluster }, claim, owned);
  const hubs = claim.kind === "argo" ? (clusters.get(owned.cluster)?.info.argoCd ?? []) : [];
  if (own !== null && !isRefusal(own)) return own;
  const places = new Map(hubs.map((place) => [`${place.hub} ${place.namespace}`, place]));
  const answers = await Promise.all([...places.values()].map((place) => findOwnerIn(clusters, place, claim, owned)));
  const apps = answers.filter((app): app is Live => app !== null && !isRefusal(app));
  const [only, other] = new Map(apps.map((app) => [fullName(app.ref), app])).values();
  if (only !== undefined && other === undefined) return only;
  const refusal =
    only === undefined || other === undefined
      ? answers.find(isRefusal)
      : refuse("ambiguous-target", `Both ${fullName(only.ref)} and ${fullName(other.ref)} list it.`, mappingHint);
  return refusal === undefined ? own : withDetail({ kind: "of-hub" }, refusal);
}

const mappingHint = "The bot's admin must check the cluster's `argoCd` in the configuration.";

async function findOwnerIn(clusters: Clusters, place: ArgoDestination, claim: Claim, owned: Locator) {
  if (place.hub !== owned.cluster && clusters.get(place.hub)?.isSilent?.())
    return {
      ...refuse("cluster-unreachable", `Cluster ${place.hub} does not answer.`, "Try again in a minute."),
      isRetryable: true,
    };
  let refusal: Refusal | null = null;
  for (const guess of [claim, ...(claim.otherwise ?? [])]) {
    const found = await findListingApp(clusters, place, guess, owned);
    if (!isRefusal(found) && found !== null) return found;
    refusal ??= found;
    if (found?.code === "cluster-unreachable") break;
  }
  return refusal;
}

async function findListingApp(
  clusters: Clusters,
  { hub, namespace: home = defaultArgoNamespace }: ArgoDestination,
  claim: Claim,
  owned: Locator,
): Promise<Live | null | Refusal> {
  const cluster = clusters.get(hub);
  const kinds = (await cluster?.kinds()) ?? [];
  if (isRefusal(kinds)) return kinds;
  const { group, resource } = appKinds[claim.kind];
  const kind = kinds.find((k) => k.group === group && k.resource === resource);
  if (cluster === null || kind === undefined) return null;
  const { name, namespace } = claim;
  const isOwner = (app: KubeObject) => listsObject(app, targetCluster(clusters.all(), hub, app), owned);
  const first = await cluster.read({ cluster: cluster.info.name, kind, namespace: namespace ?? home, name });
  if (first !== null && !isRefusal(first) && isOwner(first)) return toLive(cluster, kind, first);
  if (first !== null && !isRefusal(first) && lacksInventory(first)) {
    const object = await cluster.read(owned);
    if (object !== null && !isRefusal(object) && belongsToRelease(first, object)) return toLive(cluster, kind, first);
  }
  if (namespace !== null || (isRefusal(first) && first.code === "cluster-unreachable"))
    return isRefusal(first) ? first : null;
  const all = await cluster.list({ kind, namespace: null, fieldSelector: `metadata.name=${name}`, limit: 50 });
  if (isRefusal(all)) return isRefusal(first) ? first : null;
  const [only, other] = all.items.filter(isOwner);
  return only === undefined || other !== undefined ? null : toLive(cluster, kind, only);
}

/** The repository and the path at which the app's objects are changed. */
export async function readSourceText(
  clusters: Clusters,
  { object, ref }: WithObject<Live, GitOpsApp>,
): Promise<string> {
  const spec = mapAt(object, "spec");
  if (isArgo(object)) {
    const sources =
      listAt(spec, "sources").length > 0
        ? listAt(spec, "sources")
        : [at(spec, "sourceHydrator", "drySource") ?? at(spec, "source")];
    return sources.map((src) => formatSource(textAt(src, "repoURL"), src, textAt(src, "targetRevision"))).join(" and ");
  }
  const holder = at(spec, "chart", "spec") ?? spec;
  const sourceRef = at(holder, "sourceRef") ?? at(spec, "chartRef");
  const kind = textAt(sourceRef, "kind");
  const name = textAt(sourceRef, "name");
  const namespace = textAt(sourceRef, "namespace") || ref.namespace;
  const cluster = clusters.get(ref.cluster);
  const source: Kube<FluxSource> | undefined = (
    await readIfPossible(cluster, { group: "source.toolkit.fluxcd.io", kind, namespace, name })
  )?.object;
  return formatSource(
    textAt(source, "spec", "url") || `${kind} ${namespace}/${name}`,
    holder,
    Object.values(mapAt(source, "spec", "ref")).join(" "),
  );
}

function formatSource(
  repository: string,
  source: KubeValue<Partial<ArgoSource> | { sourceRef: FluxReference } | GitOpsApp["spec"]> | undefined,
  revision: string,
): string {
  const inside = textAt(source, "chart") ? `chart ${textAt(source, "chart")}` : `path ${textAt(source, "path") || "."}`;
  return safeLine(`${repository} (${inside}${revision && `, at ${revision}`})`).replaceAll("`", "'");
}
