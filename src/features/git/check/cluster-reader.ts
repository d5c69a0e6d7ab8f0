// Reads a cluster with the bot's own rights, and lists each kind of app once.
// Where people act with their own rights, the bot may list objects but not get them.

import { imageUpdaters } from "../../../core/kube/gitops-app.ts";
import { fullName, type KubeObject, type Locator, resourceName } from "../../../core/kube/kube.ts";
import type { Cluster, KubeList, ListQuery } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { appAndSourceResources, collectObjects } from "./list.ts";
import { once } from "./once.ts";

export type ClusterReader = Pick<Cluster, "info" | "kinds" | "health" | "identity" | "list" | "read">;

export const isForbidden = (answer: unknown): boolean => isRefusal(answer) && answer.code === "cluster-forbids";

/** `account` is asked for what the bot may not read. */
export function openReader(bot: Cluster, account: Cluster | null): ClusterReader {
  const ask = async <T>(call: (cluster: Cluster) => Promise<T>): Promise<T> => {
    const answer = await call(bot);
    return account !== null && isForbidden(answer) ? call(account) : answer;
  };
  const lister = {
    info: bot.info,
    kinds: once(() => bot.kinds()),
    list: (query: ListQuery) => ask((cluster) => cluster.list(query)),
  };
  const listApps = once(async (resource: string) => {
    const all = await collectObjects(lister, { resources: [resource], namespace: null }, (live) => [live]);
    return isRefusal(all) ? all : new Map(all.map((live) => [fullName(live.ref), live]));
  });
  const readFresh = async (object: Locator): Promise<KubeObject | null | Refusal> => {
    const { kind, namespace, name } = object;
    const listed = await bot.list({ kind, namespace, fieldSelector: `metadata.name=${name}`, limit: 1 });
    if (isForbidden(listed)) return ask((cluster) => cluster.read(object));
    return isRefusal(listed) ? listed : (listed.items[0] ?? null);
  };
  const readConfigMap = once(readFresh);
  const identity = once(() => bot.identity());
  return {
    ...lister,
    health: once(() => bot.health()),
    identity: () => identity(),
    async list(query): Promise<KubeList | Refusal> {
      const selector = /^(?:metadata\.name=([^,]+))?$/.exec(query.fieldSelector ?? "");
      const isShared = isListedOnce(query) && selector !== null && query.labelSelector === undefined;
      const apps = isShared ? await listApps(resourceName(query)) : null;
      if (apps === null) return lister.list(query);
      if (isRefusal(apps)) return apps;
      const items = [...apps.values()]
        .filter(({ ref }) => (query.namespace ?? ref.namespace) === ref.namespace)
        .filter(({ ref }) => (selector?.[1] ?? ref.name) === ref.name);
      return { items: items.map(({ object }) => object), resourceVersion: "", remaining: 0 };
    },
    async read(object) {
      if (!isListedOnce(object)) return (resourceName(object) === "configmaps" ? readConfigMap : readFresh)(object);
      const apps = await listApps(resourceName(object));
      return isRefusal(apps) ? apps : (apps.get(fullName({ ...object, cluster: bot.info.name }))?.object ?? null);
    },
  };
}

/** Each plan reads all of these. */
const listedOnce = [...appAndSourceResources, `${imageUpdaters.resource}.${imageUpdaters.group}`];
const isListedOnce = (object: Pick<Locator, "kind">): boolean => listedOnce.includes(resourceName(object));
