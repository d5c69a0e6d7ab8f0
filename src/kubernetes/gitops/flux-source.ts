// Reads which source a Flux object takes its files from, and which apps a new revision of a source reaches.

import type { JsonObject } from "../../core/json/json.ts";
import { at, type Kube, type KubeValue, listAt, textAt } from "../../core/kube/fields.ts";
import type { FluxApp, FluxReference, FluxSource } from "../../core/kube/gitops-shapes.ts";
import { type Children, childAppNames } from "./deployed.ts";
import type { FluxName } from "./flux-names.ts";
import { formatFluxName, toFluxName } from "./flux-names.ts";
import { isRemote } from "./inventory.ts";

export const sourceGroup = "source.toolkit.fluxcd.io";

/** The kinds that fetch on request, with their resources. */
export const fetchedKinds = {
  GitRepository: "gitrepositories",
  OCIRepository: "ocirepositories",
  Bucket: "buckets",
  HelmRepository: "helmrepositories",
  HelmChart: "helmcharts",
} as const;

const resolveReference = (reference: KubeValue<FluxReference>, holder: JsonObject): FluxName => ({
  kind: textAt(reference, "kind"),
  namespace: textAt(reference, "namespace") || textAt(holder, "metadata", "namespace"),
  name: textAt(reference, "name"),
});

/** Returns the source that the spec of an app or a HelmChart names. */
export function sourceName(object: Kube<FluxApp | FluxSource>): FluxName | null {
  const reference =
    at(object, "spec", "chartRef") ??
    at(object, "spec", "chart", "spec", "sourceRef") ??
    at(object, "spec", "sourceRef");
  return reference === undefined ? null : resolveReference(reference, object);
}

/** Returns the HelmChart that helm-controller creates from `spec.chart`, in the source's namespace. */
export function generatedChartName(release: Kube<FluxApp | FluxSource>): FluxName | null {
  const reference = at(release, "spec", "chart", "spec", "sourceRef");
  if (reference === undefined) return null;
  const { namespace, name } = toFluxName(release);
  return { ...resolveReference(reference, release), kind: "HelmChart", name: `${namespace}-${name}` };
}

/** A HelmRepository of this type is only an address. No controller handles it. */
export const isStatic = (source: Kube<FluxSource>): boolean =>
  source.kind === "HelmRepository" && textAt(source, "spec", "type") === "oci";

function inputNames(object: Kube<FluxApp | FluxSource>): readonly FluxName[] {
  const included = listAt(object, "spec", "include").map((item) =>
    resolveReference({ kind: "GitRepository", name: textAt(item, "repository", "name") }, object),
  );
  return [sourceName(object), generatedChartName(object), ...included].filter((item) => item !== null);
}

const fluxKey = (object: Kube<FluxApp | FluxSource>): string => formatFluxName(toFluxName(object));

const isFluxApp = ({ kind }: JsonObject): boolean => kind === "Kustomization" || kind === "HelmRelease";

/**
 * Returns the apps in `all` that act on a new revision of these sources, also through a chart or a repository that
 * includes one.
 */
export function appsFedBy(
  sources: readonly JsonObject[],
  all: readonly Kube<FluxApp | FluxSource>[],
): readonly JsonObject[] {
  const fed = new Set(sources.map(fluxKey));
  // The inputs of an ExternalArtifact are in another controller's objects, so any source may feed it.
  const isFed = (input: FluxName): boolean => input.kind === "ExternalArtifact" || fed.has(formatFluxName(input));
  const active = all.filter((item) => at(item, "spec", "suspend") !== true);
  for (let size = 0; size < fed.size;) {
    size = fed.size;
    for (const item of active) if (inputNames(item).some(isFed)) fed.add(fluxKey(item));
  }
  return active.filter((item) => isFluxApp(item) && fed.has(fluxKey(item)));
}

/** These apps and all below them. A child that is not among `all` counts as unread. */
export function withChildren(apps: readonly JsonObject[], all: readonly Kube<FluxApp | FluxSource>[]): Children {
  const byKey = new Map(all.map((item) => [fluxKey(item), item]));
  const found = new Set(apps);
  const unread = new Set<string>();
  for (const parent of found)
    for (const key of childAppNames(parent).map(formatFluxName)) {
      const child = isRemote(parent) ? undefined : byKey.get(key);
      if (child === undefined) unread.add(key);
      else found.add(child);
    }
  return { apps: [...found], unread: [...unread] };
}
