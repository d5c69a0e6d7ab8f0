// Reads the app that deploys a workload, its parent app, and all other apps that follow the same branch.

import { memoizeWeak } from "../../../core/async/memoize.ts";
import { type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { appKinds, gitRepositories } from "../../../core/kube/gitops-app.ts";
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withHint, withoutDetail } from "../../../core/refusal.ts";
import { appTitle } from "../../../kubernetes/gitops/app.ts";
import { isName, ownerClaims } from "../../../kubernetes/gitops/claimed-owners.ts";
import { formatFluxName, toFluxName } from "../../../kubernetes/gitops/flux-names.ts";
import { targetCluster } from "../../../kubernetes/gitops/inventory.ts";
import { mappedCluster } from "../../../kubernetes/live/destinations.ts";
import { type Live, requireCluster } from "../../../kubernetes/live/live.ts";
import { provenOwner } from "../../../kubernetes/live/owners.ts";
import type { AppInCluster } from "../locate/wanted.ts";
import { type Branch, followedSources, isOnBranch, servesCluster } from "./follows.ts";
import { findSources, listGenerators, readSources } from "./generators.ts";
import { listAll } from "./list-all.ts";

export interface App extends AppInCluster {
  readonly ref: ObjectRef;
  /** Known only for the app of the edited object, and for the parent of a suspended one. */
  readonly isSuspended?: true;
  /** It deploys to a cluster that the bot does not know, that is down, or that the repository is not for. `cluster` is then its own. */
  readonly isElsewhere?: true;
}

/** Returns null if no app that the person may read lists the object. */
export async function readOwner(clusters: Clusters, { object, ref }: Live): Promise<App | null | Refusal> {
  for (const claim of ownerClaims(object, ref)) {
    const owner = await provenOwner(clusters, claim, ref);
    if (isRefusal(owner) && owner.code !== "cluster-forbids") return owner;
    if (owner !== null && !isRefusal(owner) && owner.ref.uid !== ref.uid) return readApp(clusters, owner);
  }
  return null;
}

/** An app in a hub is rendered for the version and the APIs of the cluster that it deploys to. */
export async function readApp(clusters: Clusters, { object, ref }: Live): Promise<App | Refusal> {
  const home = requireCluster(clusters, ref.cluster);
  if (isRefusal(home)) return home;
  const target = mappedCluster(clusters, ref.cluster, object) ?? home;
  const [facts, related] = await Promise.all([readClusterFacts(target), readRelated(clusters, home, { object, ref })]);
  if (isRefusal(related)) return related;
  return isRefusal(facts) ? facts : { object, ref, ...related, cluster: facts, title: appTitle(object) };
}

async function readClusterFacts(cluster: Cluster): Promise<App["cluster"] | Refusal> {
  const [kinds, { reachable, version, message }] = await Promise.all([cluster.kinds(), cluster.health()]);
  if (isRefusal(kinds)) return kinds;
  if (!reachable) return { ...refuse("cluster-unreachable", message, "Try again in a moment."), isRetryable: true };
  const served = kinds.flatMap(({ group, version: apiVersion, kind }) => {
    const api = group === "" ? apiVersion : `${group}/${apiVersion}`;
    return [api, `${api}/${kind}`];
  });
  return { name: cluster.info.name, version, apiVersions: [...new Set(served)].sort() };
}

type Related = Pick<App, "related" | "absent">;

/** Objects that can't be read are left out. The renderer then refuses the app, and names what it lacks. */
async function readRelated(clusters: Clusters, home: Cluster, app: Live): Promise<Related | Refusal> {
  const sources = await readSources(clusters, app);
  if (isRefusal(sources)) return sources;
  return withConfigMaps(
    home,
    app.object,
    sources.map(({ object }) => object),
  );
}

async function withConfigMaps(cluster: Cluster, app: JsonObject, sources: readonly KubeObject[]): Promise<Related> {
  const names = [...listAt(app, "spec", "valuesFrom"), ...listAt(app, "spec", "postBuild", "substituteFrom")]
    .filter((entry) => textAt(entry, "kind") === "ConfigMap")
    .map((entry) => textAt(entry, "name"))
    .filter(isName);
  const kind = names.length === 0 ? null : await cluster.kindOfManifest("v1", "ConfigMap");
  if (kind === null || isRefusal(kind)) return { related: sources };
  const where = { cluster: cluster.info.name, kind, namespace: textAt(app, "metadata", "namespace") };
  const found = await Promise.all(names.map((name) => cluster.read({ ...where, name })));
  return {
    related: [...sources, ...found.filter((map): map is KubeObject => map !== null && !isRefusal(map))],
    absent: names.filter((_, index) => found[index] === null),
  };
}

/** Reads with the bot's rights, since a commit also reaches the apps that the person can't see. */
export async function readAppsOnBranch(clusters: Clusters, branch: Branch): Promise<readonly App[] | Refusal> {
  const served = clusters.all().filter(({ name }) => servesCluster(branch.repository, name));
  const homes = new Set(served.flatMap(({ name, argoCd = [] }) => [name, ...argoCd.map(({ hub }) => hub)]));
  const asBot = clusters.as({ kind: "bot" });
  // One value for each cluster, so that its facts are read once, however many apps deploy to it.
  const bots = new Map([...homes].map((name) => [name, asBot.get(name)]));
  const readFacts = memoizeWeak(readClusterFacts);
  const found = await Promise.all(
    [...homes].map((name) => {
      const [bot, person] = [bots.get(name) ?? null, clusters.get(name)];
      const findTarget = (app: JsonObject): Cluster | null => {
        const target = targetCluster(clusters.all(), name, app);
        return target !== null && servesCluster(branch.repository, target) ? (bots.get(target) ?? null) : null;
      };
      return bot === null || person === null ? [] : findAppsOnBranch({ bot, person, findTarget, readFacts }, branch);
    }),
  );
  const refusal = found.find(isRefusal);
  if (refusal === undefined) return found.flatMap((result) => (isRefusal(result) ? [] : result));
  const message = `The bot can't tell which other apps read ${branch.repository.settings.name}: ${refusal.message}`;
  if (refusal.code !== "cluster-forbids") return { ...refusal, message };
  const hint = "The bot's admin must apply the output of `countersign rbac` again.";
  return withoutDetail("missing-right", withHint(hint, { ...refusal, message }));
}

/** A cluster that may hold apps, with the bot's and the person's rights. */
interface AppHome extends Readonly<Record<"bot" | "person", Cluster>> {
  readonly findTarget: (app: JsonObject) => Cluster | null;
  readonly readFacts: typeof readClusterFacts;
}

const isDown = (answer: unknown): boolean => isRefusal(answer) && answer.code === "cluster-unreachable";

async function findAppsOnBranch(
  { bot, person, findTarget, readFacts }: AppHome,
  branch: Branch,
): Promise<readonly App[] | Refusal> {
  const current = await bot.kinds();
  // One cluster of a hub must not stop the commits to all others. If it was last seen to serve apps itself, their list fails.
  const kinds = isDown(current) && bot.info.argoCd !== undefined ? await bot.kinds("last") : current;
  if (isRefusal(kinds)) return kinds;
  const list = (input: { group: string; resource: string }) =>
    listAll(
      bot,
      kinds.find(({ group, resource }) => group === input.group && resource === input.resource),
    );
  const lists = await Promise.all([gitRepositories, ...Object.values(appKinds)].map(list));
  const refusal = lists.find(isRefusal);
  if (refusal !== undefined) return refusal;
  const [sources = [], ...apps] = lists.map((result) => (isRefusal(result) ? [] : result));
  const sourcesByName = new Map(sources.map(({ object }) => [formatFluxName(toFluxName(object)), object]));
  const allGenerators = await listGenerators(bot, apps.flat());
  if (isRefusal(allGenerators)) return allGenerators;
  const following = apps.flat().flatMap((app) => {
    const { generators, names } = findSources(app.object, allGenerators);
    const found = names.map((name) => sourcesByName.get(formatFluxName(name))).filter((source) => source !== undefined);
    const follower = { ...app, related: [...found, ...generators.map(({ object }) => object)] };
    return followedSources(follower, [branch.repository]).some(({ revision }) => isOnBranch(branch, revision))
      ? [follower]
      : [];
  });
  // The clusters of a hub answer side by side.
  await Promise.all(following.map(({ object }) => readFacts(findTarget(object) ?? bot)));
  const groups = Map.groupBy(following, ({ ref }) => `${ref.kind.resource} ${ref.namespace}`);
  const all: App[] = [];
  for (const group of groups.values()) {
    const ref = group[0]?.ref;
    const access = { verb: "get", group: ref?.kind.group ?? "", resource: ref?.kind.resource ?? "" };
    const isReadable = (await person.mayRead({ ...access, namespace: ref?.namespace ?? null })) === true;
    for (const app of group) {
      const mapped = findTarget(app.object);
      const target = mapped !== null && isDown(await readFacts(mapped)) ? null : mapped;
      const cluster = await readFacts(target ?? bot);
      if (isRefusal(cluster)) return cluster;
      const related = await withConfigMaps(person, app.object, app.related);
      const title = isReadable ? appTitle(app.object) : null;
      all.push({ ...app, ...related, cluster, title, ...(target === null && { isElsewhere: true }) });
    }
  }
  return all;
}
