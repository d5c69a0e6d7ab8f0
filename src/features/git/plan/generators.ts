// Reads the ArtifactGenerator and the GitRepositories behind a Flux app whose source is an ExternalArtifact.

import type { JsonObject } from "../../../core/json/json.ts";
import { artifactGenerators } from "../../../core/kube/gitops-app.ts";
import type { Cluster, Clusters } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { generates, listGeneratorSources } from "../../../kubernetes/gitops/artifact-generator.ts";
import type { FluxName } from "../../../kubernetes/gitops/flux-names.ts";
import { sourceGroup, sourceName } from "../../../kubernetes/gitops/flux-source.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { readIfPossible } from "../../../kubernetes/live/owners.ts";
import { listAll } from "./list-all.ts";

/**
 * Lists them only if one of the apps needs one. A bot whose rights were printed by an earlier version finds none: it
 * then commits for no such app, and goes on committing for the others.
 */
export async function listGenerators(bot: Cluster | null, apps: readonly Live[]): Promise<readonly Live[] | Refusal> {
  if (bot === null || !apps.some(({ object }) => sourceName(object)?.kind === "ExternalArtifact")) return [];
  const kinds = await bot.kinds();
  if (isRefusal(kinds)) return kinds;
  const { group, resource } = artifactGenerators;
  const listed = await listAll(
    bot,
    kinds.find((kind) => kind.group === group && kind.resource === resource),
  );
  return isRefusal(listed) && listed.code === "cluster-forbids" ? [] : listed;
}

/** Returns the app's generator, if any, and the names of the sources that hold its files. */
export function findSources(app: JsonObject, generators: readonly Live[]) {
  const generator = generators.find(({ object }) => generates(object, app));
  const names: readonly (FluxName | null)[] = generator
    ? listGeneratorSources(generator.object, app)
    : [sourceName(app)];
  return { generators: generator ? [generator] : [], names: names.filter((name) => name !== null) };
}

/** Returns the sources that the person can read, and then the generator. */
export async function readSources(clusters: Clusters, app: Live): Promise<readonly Live[] | Refusal> {
  const cluster = clusters.get(app.ref.cluster);
  if (cluster === null || sourceName(app.object) === null) return [];
  const listed = await listGenerators(clusters.as({ kind: "bot" }).get(app.ref.cluster), [app]);
  if (isRefusal(listed)) return listed;
  const { generators, names } = findSources(app.object, listed);
  const sources = await Promise.all(names.map((name) => readIfPossible(cluster, { ...name, group: sourceGroup })));
  return [...sources.filter((source) => source !== null), ...generators];
}
