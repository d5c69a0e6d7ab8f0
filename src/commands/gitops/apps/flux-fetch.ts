// Plans the fetch of a Flux app's source, as `flux reconcile --with-source` does it, or says why there is none.

import { mergePatch, patchChange, withBoundFields } from "../../../changes/drafts/change.ts";
import { placesOfChange } from "../../../changes/object-places.ts";
import { at, type JsonObject, textAt } from "../../../core/json/json.ts";
import { appKinds, type Deployed } from "../../../core/kube/gitops-app.ts";
import { exactName } from "../../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../../core/ports/clusters.ts";
import type { SameAs } from "../../../core/records/helm.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import type { Invocation } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { AccessRule } from "../../../core/verbs/action.ts";
import { listSourceUsers } from "../../../kubernetes/affected/apps.ts";
import { createReader, type Reader } from "../../../kubernetes/affected/reader.ts";
import { isName } from "../../../kubernetes/gitops/claimed-owners.ts";
import { type Children, deployedThrough } from "../../../kubernetes/gitops/deployed.ts";
import type { FluxName } from "../../../kubernetes/gitops/flux-names.ts";
import { formatFluxName, requestedAtAnnotation, toFluxName } from "../../../kubernetes/gitops/flux-names.ts";
import {
  fetchedKinds,
  generatedChartName,
  isStatic,
  sourceGroup,
  sourceName,
  withChildren,
} from "../../../kubernetes/gitops/flux-source.ts";
import { fluxFetch } from "../../../kubernetes/judges/flux.ts";
import { type Live, requireCluster } from "../../../kubernetes/live/live.ts";

export const sourceAccessRules: readonly AccessRule[] = Object.values(fetchedKinds).map((resource) => ({
  group: sourceGroup,
  resource,
  verbs: ["get", "patch"],
}));

export interface Fetch {
  /** A repository comes before the chart that is built from it. */
  readonly changes: readonly ObjectChange[];
  /** The other apps that deploy the fetched source, and their child apps. */
  readonly others: Children;
  /** A `sync` invocation for each of those apps, for rules that name an app by the argument `target`. */
  readonly sameAs: readonly Invocation[];
}

/** Above this number of apps, the policy is asked about their namespaces instead. */
const maxNamedApps = 100;

export async function planFetch(clusters: Clusters, app: Live, token: string): Promise<Fetch | Refusal> {
  const cluster = requireCluster(clusters, app.ref.cluster);
  if (isRefusal(cluster)) return cluster;
  const sources = await readSources(cluster, app.object);
  if (isRefusal(sources)) return sources;
  const changes = sources.map((source) => fetchChange(source, token));
  for (const { call } of changes) {
    const preview = (await cluster.mayWrite(call)) ?? (await cluster.preview(call));
    if (isRefusal(preview)) return preview;
  }
  const others = await readAffectedApps(createReader(clusters), app, sources);
  const deploys = [...placesOfApps(others.apps), ...deployedThrough(others)];
  const unreadSyncs = others.unread.length > 0 ? [{ verb: "sync", args: {} }] : [];
  return {
    changes: changes.map((change, index) => ({ ...change, deploys: index === 0 ? deploys : [] })),
    others,
    sameAs: [...others.apps.map((other) => asSync(other, app, cluster.info.environment)), ...unreadSyncs],
  };
}

function asSync(other: JsonObject, { ref }: Live, environment: string): SameAs {
  const { kind, namespace, name } = toFluxName(other);
  const appKind = kind === "HelmRelease" ? appKinds.helmRelease : appKinds.kustomization;
  const object = { ...ref, kind: { ...ref.kind, ...appKind, kind, singular: kind.toLowerCase() }, namespace, name };
  const deploys = deployedThrough({ apps: [other], unread: [] });
  const places = placesOfChange({ object, operation: "update", before: other, after: other, deploys }, environment);
  return { verb: "sync", args: { target: exactName(object) }, places };
}

function fetchChange(source: Live, token: string): ObjectChange {
  const change = patchChange(source, { metadata: { annotations: { [requestedAtAnnotation]: token } } });
  return {
    ...withBoundFields(change, "spec"),
    call: { ...change.call, contentType: mergePatch },
    // Each push that reaches a Receiver writes this annotation, and so does each sync of another app.
    overwrites: requestedAtAnnotation,
    awaits: { judge: fluxFetch.name, expected: { token } },
  };
}

const cannotFetch = (why: string): Refusal => refuse("unsupported-strategy", why, "");

async function readSources(cluster: Cluster, app: JsonObject): Promise<readonly Live[] | Refusal> {
  const sources: Live[] = [];
  let sourceUser = app;
  // A HelmChart has a source of its own.
  while (sources.length === 0 || (sources.length === 1 && sourceUser.kind === "HelmChart")) {
    const sourceRef = sourceName(sourceUser);
    if (sourceRef === null) return cannotFetch(`${formatFluxName(toFluxName(sourceUser))} names no source.`);
    const source =
      (await readSource(cluster, sourceRef)) ?? cannotFetch(`${formatFluxName(sourceRef)} does not exist.`);
    if (isRefusal(source)) return source;
    sources.unshift(source);
    sourceUser = source.object;
  }
  const generated = generatedChartName(app);
  const chart = generated === null ? null : await readSource(cluster, generated);
  if (isRefusal(chart)) return chart;
  const all = [...sources, ...(chart === null ? [] : [chart])].filter(({ object }) => !isStatic(object));
  const suspended = all.find(({ object }) => at(object, "spec", "suspend") === true);
  if (suspended !== undefined) return cannotFetch(`${formatFluxName(toFluxName(suspended.object))} is suspended.`);
  return all.length > 0 ? all : cannotFetch("Flux has not made its HelmChart yet.");
}

async function readSource(cluster: Cluster, sourceRef: FluxName): Promise<Live | null | Refusal> {
  const { namespace, name } = sourceRef;
  if (!Object.hasOwn(fetchedKinds, sourceRef.kind))
    return cannotFetch(`${formatFluxName(sourceRef)} takes no such request.`);
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return kinds;
  const kind = kinds.find((candidate) => candidate.group === sourceGroup && candidate.kind === sourceRef.kind);
  if (kind === undefined || !isName(name) || !isName(namespace ?? "")) return null;
  const locator = { cluster: cluster.info.name, kind, namespace, name };
  const object = await cluster.read(locator);
  if (object === null || isRefusal(object)) return object;
  return { object, ref: { ...locator, uid: textAt(object, "metadata", "uid") } };
}

/** Apps that the person can't list count as deploying anywhere. */
async function readAffectedApps(reader: Reader, app: Live, sources: readonly Live[]): Promise<Children> {
  const fetched = sources.map(({ object }) => object);
  const { fed, objects, gaps } = await listSourceUsers(reader, app.ref.cluster, fetched);
  const others = fed.flatMap(({ live }) => (live === undefined || live.ref.uid === app.ref.uid ? [] : [live.object]));

  const { apps, unread } = withChildren(others, objects);
  return { apps, unread: [...gaps.map(({ kind }) => `all ${kind?.resource ?? "apps"}`), ...unread] };
}

/** A rule about another app also applies to a fetch that makes that app sync. */
function placesOfApps(apps: readonly JsonObject[]): readonly Deployed[] {
  const named = apps.map(toFluxName).map(({ kind, namespace, name }) => ({
    namespace,
    kind: `${kind.toLowerCase()}.${(kind === "HelmRelease" ? appKinds.helmRelease : appKinds.kustomization).group}`,
    name,
  }));
  if (named.length <= maxNamedApps) return named;
  return [...new Set(named.map(({ namespace }) => namespace))].map((namespace) => ({ namespace, kind: "", name: "" }));
}
