// Reads the GitOps app that an object names as its owner, and the app's source, with the person's own rights.

import { at, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { appKinds } from "../../core/kube/gitops-app.ts";
import type { Kind, KubeObject, Locator } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { isArgo, safeLine } from "../gitops/app.ts";
import { type Claim, isName } from "../gitops/claimed-owners.ts";
import { belongsToRelease, lacksInventory } from "../gitops/flux-release.ts";
import { listsObject } from "../gitops/inventory.ts";
import type { Live } from "./live.ts";

/** Where Argo CD's manifests install it. */
const defaultArgoNamespace = "argocd";

type ObjectName = Pick<Locator, "namespace" | "name"> & Pick<Kind, "group" | "kind">;

/** Also returns null if the kind is not installed or the person may not read it. */
export async function readIfPossible(
  cluster: Cluster,
  { group, kind: word, namespace, name }: ObjectName,
): Promise<Live | null> {
  const kinds = await cluster.kinds();
  const kind = isRefusal(kinds) ? undefined : kinds.find((k) => k.group === group && k.kind === word);
  if (kind === undefined || !isName(name)) return null;
  const object = await cluster.read({
    cluster: cluster.info.name,
    kind,
    namespace: kind.namespaced ? namespace : null,
    name,
  });
  return object === null || isRefusal(object) ? null : toLive(cluster, kind, object);
}

function toLive({ info }: Cluster, kind: Kind, object: KubeObject): Live {
  const meta = (key: string) => textAt(object, "metadata", key);
  return {
    object,
    ref: { cluster: info.name, kind, namespace: meta("namespace") || null, name: meta("name"), uid: meta("uid") },
  };
}

/** Returns null if no app of that name in this cluster lists the object. */
export async function provenOwner(cluster: Cluster, claim: Claim, owned: Locator): Promise<Live | null | Refusal> {
  let refusal: Refusal | null = null;
  for (const guess of [claim, ...(claim.otherwise ?? [])]) {
    const found = await findListingApp(cluster, guess, owned);
    if (isRefusal(found)) refusal ??= found;
    else if (found !== null) return found;
  }
  return refusal;
}

async function findListingApp(cluster: Cluster, claim: Claim, owned: Locator): Promise<Live | null | Refusal> {
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return kinds;
  const { group, resource } = appKinds[claim.kind];
  const kind = kinds.find((k) => k.group === group && k.resource === resource);
  if (kind === undefined) return null;
  const { name, namespace } = claim;
  const first = await cluster.read({
    cluster: owned.cluster,
    kind,
    namespace: namespace ?? defaultArgoNamespace,
    name,
  });
  if (first !== null && !isRefusal(first) && listsObject(first, owned)) return toLive(cluster, kind, first);
  if (first !== null && !isRefusal(first) && lacksInventory(first)) {
    const object = await cluster.read(owned);
    if (object !== null && !isRefusal(object) && belongsToRelease(first, object)) return toLive(cluster, kind, first);
  }
  if (namespace !== null) return isRefusal(first) ? first : null;
  const all = await cluster.list({ kind, namespace: null, fieldSelector: `metadata.name=${name}`, limit: 50 });
  if (isRefusal(all)) return isRefusal(first) ? first : null;
  const [only, other] = all.items.filter((app) => listsObject(app, owned));
  return only === undefined || other !== undefined ? null : toLive(cluster, kind, only);
}

/** The repository and the path at which the app's objects are changed. */
export async function readSourceText(cluster: Cluster, { object, ref }: Live): Promise<string> {
  const spec = mapAt(object, "spec");
  if (isArgo(object)) {
    const sources =
      listAt(spec, "sources").length > 0
        ? listAt(spec, "sources")
        : [at(spec, "sourceHydrator", "drySource") ?? spec.source];
    return sources.map((src) => formatSource(textAt(src, "repoURL"), src, textAt(src, "targetRevision"))).join(" and ");
  }
  const holder = at(spec, "chart", "spec") ?? spec;
  const sourceRef = at(holder, "sourceRef") ?? spec.chartRef;
  const [kind, name] = [textAt(sourceRef, "kind"), textAt(sourceRef, "name")];
  const namespace = textAt(sourceRef, "namespace") || ref.namespace;
  const source = (await readIfPossible(cluster, { group: "source.toolkit.fluxcd.io", kind, namespace, name }))?.object;
  return formatSource(
    textAt(source, "spec", "url") || `${kind} ${namespace}/${name}`,
    holder,
    Object.values(mapAt(source, "spec", "ref")).join(" "),
  );
}

function formatSource(repository: string, source: Json | undefined, revision: string): string {
  const inside = textAt(source, "chart") ? `chart ${textAt(source, "chart")}` : `path ${textAt(source, "path") || "."}`;
  return safeLine(`${repository} (${inside}${revision && `, at ${revision}`})`).replaceAll("`", "'");
}
