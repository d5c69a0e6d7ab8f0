// Gives the planner a view of the clusters that sends nothing but reads, not even a dry run.

import { fullName, type Locator, resourceName } from "../../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../../core/ports/clusters.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { type ClusterReader, isForbidden, openReader } from "./cluster-reader.ts";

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
