// Finds what a write of an Argo CD or Flux app, or of a Flux source, affects.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import type { JsonObject } from "../../core/json/json.ts";
import { appKinds, appResources, type Deployed } from "../../core/kube/gitops-app.ts";
import { resourceName } from "../../core/kube/kube.ts";
import { deletesDeployed, outlivesApp, prunes } from "../gitops/cascade.ts";
import { type Destinations, deployedThrough, whereDeployed } from "../gitops/deployed.ts";
import { appsFedBy, fetchedKinds, sourceGroup } from "../gitops/flux-source.ts";
import { inventory, kindWord } from "../gitops/inventory.ts";
import { confirmDestinations } from "../live/destinations.ts";
import { type Affected, type Found, maxConcurrentLists, type Reader } from "./reader.ts";

export const deployingResources = [...appResources, `applicationsets.${appKinds.argo.group}`];
export const sourceResources = Object.values(fetchedKinds).map((resource) => `${resource}.${sourceGroup}`);

export const anywhere: Found = { cluster: "", namespace: null, kind: null, name: "" };

/** `app` has its status. `cause` is what happens to the app itself. */
export async function deployedObjects(
  reader: Reader,
  app: JsonObject,
  { cluster: home, effect: cause }: Pick<Affected, "cluster" | "effect">,
): Promise<readonly Affected[]> {
  const effect = cause === "delete" && !deletesDeployed(app) ? "touch" : cause;
  const { cluster, destinations } = await readDestination(reader, app, home);
  const listed = inventory(app);
  const objects = await readListed(reader, cluster, listed);
  // Another spec may bring any object into its namespaces, and some controllers keep no list.
  const isOpen = effect === "redeploy" || listed.length === 0;
  const scopes = isOpen ? deployedThrough({ apps: [app], unread: [], destinations }) : [];
  const isKept = ({ live, kind }: Found): boolean => outlivesApp(app, live?.object ?? { kind: kind?.kind ?? "" });
  return [
    ...objects.map(
      (found): Affected => ({ ...found, effect: effect === "delete" && isKept(found) ? "touch" : effect }),
    ),
    ...scopes
      .filter(({ name }) => name === "")
      .map((scope) => ({ cluster: clusterOf(scope, home), namespace: scope.namespace, kind: null, name: "", effect })),
    // Another source may lack a Namespace, which is then pruned with all that is in it.
    ...(effect === "redeploy" && prunes(app) ? objects : [])
      .filter(({ kind }) => kind !== null && resourceName({ kind }) === "namespaces")
      .map(contentsOf),
  ];
}

/** Any object in this Namespace. */
export function contentsOf({ cluster, name }: Found): Affected {
  return { cluster, namespace: name, kind: null, name: "", effect: "redeploy" };
}

const clusterOf = ({ isRemote, cluster }: Partial<Deployed>, home: string): string =>
  isRemote ? "" : (cluster ?? home);

/** The cluster that an app in `home` deploys to. Empty if the bot can't tell which. */
export async function readDestination(
  reader: Reader,
  app: JsonObject,
  home: string,
): Promise<{ readonly cluster: string; readonly destinations: Destinations }> {
  const destinations = await confirmDestinations(reader.clusters, home, [app]);
  return { cluster: clusterOf(whereDeployed(app, destinations), home), destinations };
}

/** An app's list has no labels, and may name objects that are gone. */
export async function readListed(
  reader: Reader,
  cluster: string,
  listed: readonly Deployed[],
): Promise<readonly Found[]> {
  const kinds = await reader.kinds(cluster);
  const groups = [...Map.groupBy(listed, ({ kind, namespace }) => `${kind} ${namespace}`).values()];
  const found = await mapConcurrently(groups, maxConcurrentLists, async (group): Promise<readonly Found[]> => {
    const kind = kinds?.find((served) => kindWord(served.kind, served.group) === group[0]?.kind);
    const namespace = kind?.namespaced === false ? null : (group[0]?.namespace ?? null);
    if (kind === undefined) return [{ cluster, namespace, kind: null, name: "" }];
    const [all, names] = [await reader.list(cluster, kind, namespace), new Set(group.map(({ name }) => name))];
    const [first] = all;
    if (first?.name === "") return [...names].map((name) => ({ ...first, name, isHidden: true }));
    return all.filter(({ name }) => names.has(name));
  });
  return found.flat();
}

interface SourceUsers {
  /** The apps that act on a new revision. */
  readonly fed: readonly Found[];
  /** All apps, charts and repositories that were read. */
  readonly objects: readonly JsonObject[];
  /** One entry without a name for each kind that can't be listed. */
  readonly gaps: readonly Found[];
}

/** An app in any namespace may use a source, also through a chart or, for Git, another repository. */
export async function listSourceUsers(
  reader: Reader,
  cluster: string,
  sources: readonly JsonObject[],
): Promise<SourceUsers> {
  const isGit = sources.some(({ kind }) => kind === "GitRepository");
  const users = ["Kustomization", "HelmRelease", "HelmChart", ...(isGit ? ["GitRepository"] : [])];
  const served = await reader.kinds(cluster);
  if (served === null) return { fed: [], objects: [], gaps: [{ cluster, namespace: null, kind: null, name: "" }] };

  const ofFlux = served.filter((kind) => [...appResources, ...sourceResources].includes(resourceName({ kind })));
  const kinds = users.flatMap((user) => ofFlux.filter(({ kind }) => kind === user));
  const all = (await Promise.all(kinds.map((kind) => reader.list(cluster, kind, null)))).flat();
  const objects = all.flatMap(({ live }) => (live === undefined ? [] : [live.object]));

  const apps = new Set(appsFedBy(sources, objects));
  const fed = all.filter(({ live }) => live !== undefined && apps.has(live.object));
  return { fed, objects, gaps: all.filter(({ live }) => live === undefined) };
}

export async function appsOfSource(
  reader: Reader,
  source: JsonObject,
  { cluster, effect: cause }: Pick<Affected, "cluster" | "effect">,
): Promise<readonly Affected[]> {
  const effect = cause === "delete" ? "touch" : cause;
  const { fed, gaps } = await listSourceUsers(reader, cluster, [source]);
  // An app that can't be listed may deploy the new revision anywhere.
  const beyond = gaps.length > 0 && effect === "redeploy" ? [anywhere] : [];
  return [...fed, ...gaps, ...beyond].map((found) => ({ ...found, effect }));
}
