// Works out the watches that the configuration and annotations ask for. Pure.
import type { WatchChannelConfig, WatchesConfig } from "../../../core/config/config.ts";
import { parseLabelSelector } from "../../../core/kube/label-selector.ts";
import { parseWorkload, readTopics, type Watch, type WatchScope, watchTopics } from "../../../core/records/watch.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { type AnnotatedObject, topicsAnnotation } from "./annotations.ts";
import { maxAnnotated, maxIgnored } from "./limits.ts";
import { watchId } from "./stored.ts";

export type DeclaredWatch = Pick<Watch, "id" | "source" | "channelId" | "scope" | "topics" | "account" | "suspended">;

export interface Declarations {
  readonly config: WatchesConfig;
  readonly clusters: readonly string[];
  /**
   * Keyed by the channels' names in the configuration. null if the bot sees no such channel, and absent if Slack has
   * not answered.
   */
  readonly channelIds: ReadonlyMap<string, string | null>;
  readonly annotated: readonly AnnotatedObject[];
}

/** The separators that people write between names, including those of JSON and YAML lists. */
const separators = /[\s,;[\]"']+/;
const maxChannelsNamed = 10;

const bareChannelName = (channel: string): string => channel.replace(/^#/, "").toLowerCase();
const quote = (text: string): string => `“${oneLine(redact(text), 80)}”`;

/** `undecided` holds the ids of the watches whose channel Slack has not resolved yet. */
export function declaredWatches(declarations: Declarations): {
  watches: readonly DeclaredWatch[];
  undecided: ReadonlySet<string>;
} {
  const { config, channelIds } = declarations;
  const byId = new Map<string, DeclaredWatch>();
  const undecided = new Set<string>();
  const add = (entry: WatchChannelConfig, wanted: Pick<DeclaredWatch, "source" | "scope" | "topics">): void => {
    const id = watchId(wanted.source, entry.channel, wanted.scope);
    const channelId = channelIds.get(entry.channel);
    const topics = watchTopics.filter((topic) => wanted.topics.includes(topic) || byId.get(id)?.topics.includes(topic));
    const suspension = channelId === null ? { suspended: `The bot can't find the channel ${entry.channel}.` } : {};
    const account = entry.account ?? config.account ?? "";
    if (channelId === undefined) undecided.add(id);
    else byId.set(id, { ...wanted, id, channelId: channelId ?? "", topics, account, ...suspension });
  };
  for (const entry of config.channels)
    for (const watch of entry.watch)
      for (const cluster of watch.clusters ?? declarations.clusters)
        add(entry, { source: "configuration", scope: toScope(cluster, watch), topics: watch.topics ?? watchTopics });
  const ignored: DeclaredWatch[] = [];
  const configured = byId.size;
  for (const { scope, channels, topics: written } of declarations.annotated) {
    const topics = written.trim() === "" ? watchTopics : readTopics(written);
    for (const name of new Set(
      channels.split(separators).filter(Boolean).slice(0, maxChannelsNamed).map(bareChannelName),
    )) {
      const entry = config.channels.find(({ channel }) =>
        [channel, channelIds.get(channel) ?? channel].map(bareChannelName).includes(name),
      );
      const ignore = (suspended: string) =>
        ignored.push({
          id: watchId("annotation", name, scope),
          source: "annotation",
          channelId: "",
          scope,
          topics: [],
          suspended,
        });
      if (entry === undefined) ignore(`${quote(name)} is not among the channels that the bot's admin has listed.`);
      else if (isRefusal(topics)) ignore(`${topicsAnnotation} has ${quote(written)}. ${topics.hint}`);
      else if (byId.size - configured >= maxAnnotated) ignore(`Annotations can begin at most ${maxAnnotated} watches.`);
      else add(entry, { source: "annotation", scope, topics });
    }
  }
  return { watches: [...byId.values(), ...ignored.slice(0, maxIgnored)], undecided };
}

function toScope(cluster: string, written: WatchChannelConfig["watch"][number]): WatchScope {
  const workload = written.workload === undefined ? undefined : parseWorkload(written.workload);
  const selector = written.selector === undefined ? undefined : parseLabelSelector(written.selector);
  if (workload === null || isRefusal(selector)) throw new Error("the configuration let a wrong watch through");
  return {
    cluster,
    namespace: written.namespace ?? null,
    ...(workload && { workload }),
    ...(selector && { selector }),
  };
}
