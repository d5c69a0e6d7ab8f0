// Subscribes to the resources that the tasks depend on, and makes a task due when one changes in its namespaces.
// A Kubernetes watch for each channel would need thousands of connections.

import { textAt } from "../../../core/json/json.ts";
import type { ObjectEvent } from "../../../core/ports/object-events.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { otherHubs } from "../../../kubernetes/live/hubs.ts";
import type { Topic } from "../topic.ts";
import { markChanged, type Task, type Tasks } from "./tasks.ts";

const pollMs = 5 * minuteMs;

interface Subscription {
  readonly cluster: string;
  readonly resource: string;
  readonly stop: AbortController;
  topics: ReadonlySet<Topic>;
  isForbidden: boolean;
}

const topicResources = ({ resources, resourcesAnywhere = [] }: Topic): readonly string[] => [
  ...resources,
  ...resourcesAnywhere,
];

export class Triggers {
  readonly #deps: Deps;
  readonly #tasks: Tasks;
  readonly #wake: () => void;
  readonly #subscriptions = new Map<string, Subscription>();
  #polledAt: number;

  constructor(deps: Deps, tasks: Tasks, wake: () => void) {
    this.#deps = deps;
    this.#tasks = tasks;
    this.#wake = wake;
    this.#polledAt = deps.clock.now();
  }

  /** Call it after the tasks have changed. */
  update(): void {
    const needed = new Map<string, { cluster: string; resource: string; topics: Set<Topic> }>();
    for (const { cluster: watched, topic } of this.#tasks.all())
      for (const [cluster, resource] of this.#resources(watched, topic)) {
        const entry = needed.get(`${cluster} ${resource}`) ?? { cluster, resource, topics: new Set<Topic>() };
        needed.set(`${cluster} ${resource}`, entry);
        entry.topics.add(topic);
      }
    for (const [key, { stop }] of this.#subscriptions)
      if (!needed.has(key)) {
        stop.abort();
        this.#subscriptions.delete(key);
      }
    for (const [key, entry] of needed) {
      const existing = this.#subscriptions.get(key);
      if (existing === undefined) this.#subscribe(key, { ...entry, stop: new AbortController(), isForbidden: false });
      else existing.topics = entry.topics;
    }
  }

  /** Periodically makes tasks due that depend on a resource which the bot may not watch. */
  pollForbidden(): void {
    const now = this.#deps.clock.now();
    if (now - this.#polledAt < pollMs) return;
    this.#polledAt = now;
    for (const subscription of this.#subscriptions.values()) if (subscription.isForbidden) this.#markAll(subscription);
  }

  stop(): void {
    for (const { stop } of this.#subscriptions.values()) stop.abort();
  }

  #resources(cluster: string, topic: Topic): readonly (readonly [cluster: string, resource: string])[] {
    const { resourcesInHubs = [] } = topic;
    const hubs = resourcesInHubs.length === 0 ? [] : otherHubs(this.#deps.clusters, cluster);
    return [
      ...topicResources(topic).map((resource) => [cluster, resource] as const),
      ...hubs.flatMap(({ info }) => resourcesInHubs.map((resource) => [info.name, resource] as const)),
    ];
  }

  /** The tasks of the clusters whose hub this subscription watches. */
  #tasksThroughHub({ cluster, resource }: Subscription, topic: Topic): readonly Task[] {
    if (topic.resourcesInHubs?.includes(resource) !== true) return [];
    return this.#deps.clusters
      .all()
      .filter(({ name, argoCd }) => name !== cluster && argoCd?.some(({ hub }) => hub === cluster))
      .flatMap(({ name }) => this.#tasks.at(name, topic, null));
  }

  #subscribe(key: string, subscription: Subscription): void {
    const { cluster, resource, stop } = subscription;
    this.#subscriptions.set(key, subscription);
    const warn = (error: unknown): void =>
      this.#deps.log.warn("a change was not passed to watches", { cluster, resource, error: String(error) });
    const listener = (event: ObjectEvent): void => {
      // The watch that fills the caches must go on, whatever a topic does.
      try {
        this.#handleEvent(subscription, event);
      } catch (error) {
        warn(error);
      }
    };
    this.#deps.clusters.get(cluster)?.subscribe(resource, listener, { signal: stop.signal }).catch(warn);
  }

  #markAll(subscription: Subscription): void {
    for (const topic of subscription.topics)
      for (const task of [
        ...this.#tasks.at(subscription.cluster, topic, null),
        ...this.#tasksThroughHub(subscription, topic),
      ])
        markChanged(task, null);
  }

  #handleEvent(subscription: Subscription, event: ObjectEvent): void {
    const { cluster, resource, topics } = subscription;
    if (event.type === "unavailable" || event.type === "listed") {
      const isForbidden = event.type === "unavailable" && event.reason === "forbidden";
      if (event.type === "unavailable" && isForbidden === subscription.isForbidden) return;
      subscription.isForbidden = isForbidden;
      this.#markAll(subscription);
      this.#wake();
      return;
    }
    const [namespace = "", name = ""] = ["namespace", "name"].map((key) => textAt(event.object, "metadata", key));
    const change = { resource, namespace, name, isRemoved: event.type === "removed" };
    for (const topic of topics) {
      const tasks = this.#tasks.at(cluster, topic, topic.resourcesAnywhere?.includes(resource) ? null : namespace);
      const others = this.#tasksThroughHub(subscription, topic);
      if (tasks.length + others.length === 0 || topic.isRelevant?.(change, event.object, cluster) === false) continue;
      for (const task of tasks) markChanged(task, change);
      for (const task of others) markChanged(task, { ...change, hub: cluster });
      this.#wake();
    }
  }
}
