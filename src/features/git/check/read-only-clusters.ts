// Gives the planner a view of the clusters that sends nothing but reads, not even a dry run.

import { imageUpdaters } from "../../../core/kube/gitops-app.ts";
import { fullName, type KubeObject, type Locator, resourceName } from "../../../core/kube/kube.ts";
import type { Cluster, Clusters, KubeList, ListQuery } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { appAndSourceResources, collectObjects } from "./list.ts";
import { once } from "./once.ts";

export interface ReadOnlyView {
  /** The same for every caller. */
  readonly clusters: Clusters;
  /** What this view was asked for and may not read, as `services in production`. `read` answers that there is no such object. */
  readonly unread: ReadonlySet<string>;
}

/** `known` is an object that the caller has just listed. */
export type OpenView = (known?: Live) => ReadOnlyView;

/** All views share what they have read of the apps. */
export function readOnlyViews(asBot: Clusters, asAccount: Clusters | null): OpenView {
  const opened = asBot.all().flatMap(({ name }) => {
    const bot = asBot.get(name);
    return bot === null ? [] : [{ bot, reader: openReader(bot, asAccount?.get(name) ?? null) }];
  });
  return (known) => {
    const unread = new Set<string>();
    const get = (name: string): Cluster | null => {
      const found = opened.find(({ bot }) => bot.info.name === name);
      return found === undefined ? null : { ...found.bot, ...withoutWrites, ...viewReads(found.reader, unread, known) };
    };
    const clusters: Clusters = { all: () => asBot.all(), get, as: () => clusters };
    return { clusters, unread };
  };
}

export function rejectWrite(): never {
  throw new Error("a check must not write");
}

/** Nobody asks, so nobody's rights are reviewed. */
const withoutWrites = {
  mayRead: async () => true,
  mayWrite: async () => null,
  preview: async () => null,
  write: rejectWrite,
  exec: rejectWrite,
  terminal: rejectWrite,
  finish: rejectWrite,
  tokenFor: rejectWrite,
  helm: rejectWrite,
} satisfies Partial<Cluster>;

/** These add risks to a card, and have no effect on a commit of an image. */
const neighbours = ["horizontalpodautoscalers.autoscaling", "poddisruptionbudgets.policy"];

function viewReads(reader: ClusterReader, unread: Set<string>, known: Live | undefined): Partial<Cluster> {
  const noteUnread = (object: Pick<Locator, "kind">) => unread.add(`${resourceName(object)} in ${reader.info.name}`);
  const read: Cluster["read"] = async (object: Locator) => {
    if (known !== undefined && fullName(known.ref) === fullName(object)) return known.object;
    const found = await reader.read(object);
    if (!isForbidden(found)) return found;
    noteUnread(object);
    return null;
  };
  return {
    ...reader,
    read,
    readToWrite: read,
    async list(query) {
      if (neighbours.includes(resourceName(query))) return { items: [], resourceVersion: "", remaining: 0 };
      const listed = await reader.list(query);
      if (isForbidden(listed)) noteUnread(query);
      return listed;
    },
  };
}

// Reads a cluster with the bot's own rights, and lists each kind of app once.
// Where people act with their own rights, the bot may list objects but not get them.

type ClusterReader = Pick<Cluster, "info" | "kinds" | "health" | "identity" | "list" | "read">;

const isForbidden = (answer: unknown): boolean => isRefusal(answer) && answer.code === "cluster-forbids";

/** `account` is asked for what the bot may not read. */
function openReader(bot: Cluster, account: Cluster | null): ClusterReader {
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
