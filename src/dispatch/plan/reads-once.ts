// Remembers what one planning has read from the clusters, so that it asks for nothing twice.

import { asClusterName } from "../../core/ids.ts";
import { textAt } from "../../core/json/json.ts";
import { type Kind, type KubeObject, type Locator, pathOf } from "../../core/kube/kube.ts";
import type { Cluster, KubeList, ListQuery } from "../../core/ports/clusters.ts";
import type { Ports } from "../../core/ports/index.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { listAhead } from "./list-ahead.ts";
import { isOutdated, SeenObjects } from "./seen-objects.ts";

/** Create one for each caller and planning. Code that needs fresh data reads through the original ports. */
export class ReadsOnce {
  readonly #objects = new Map<string, Promise<KubeObject | null | Refusal>>();
  readonly #lists = new Map<string, Promise<KubeList | Refusal>>();
  readonly #seen = new SeenObjects();
  /** An object has changed since it was read, so what was planned from the earlier reads is outdated. */
  wasCleared = false;
  /** The first call that a cluster did not answer. A verb may have planned around it. */
  unanswered: Refusal | null = null;

  through(ports: Ports): Ports {
    const { clusters } = ports;
    const get = (name: string): Cluster | null => {
      const cluster = clusters.get(name);
      return cluster && this.#withCache(name, cluster);
    };
    return { ...ports, clusters: { ...clusters, get } };
  }

  /** The resourceVersion that the planning saw; empty if it did not read or find the object. */
  async versionOf(object: Locator): Promise<string> {
    const cached = await this.#objects.get(readKey(object.cluster, object));
    return isRefusal(cached) ? "" : textAt(cached, "metadata", "resourceVersion");
  }

  read(cluster: Cluster, object: Locator, name: string = object.cluster): ReturnType<Cluster["read"]> {
    const read = async () => this.#seen.note(this.#noteFault(await cluster.read(object)), object);
    return isSecret(object.kind) ? read() : once(this.#objects, readKey(name, object), read);
  }

  #withCache(name: string, cluster: Cluster): Cluster {
    return {
      ...cluster,
      read: (object) => this.read(cluster, object, name),
      // A cache behind this one outlives it, so that one is filled.
      readAhead: cluster.readAhead ?? ((objects) => this.#readAhead(name, cluster, objects)),
      readSub: async (object, sub) => this.#seen.note(this.#noteFault(await cluster.readSub(object, sub)), object, sub),
      list: (query) =>
        isSecret(query.kind)
          ? cluster.list(query).then((list) => this.#noteFault(list))
          : once(this.#lists, `${name} ${JSON.stringify(query)}`, () => this.#list(name, cluster, query)),
      preview: async (call) => {
        const read = await this.#objects.get(`${name} ${call.path}`);
        const result = await this.#seen.preview(name, cluster, call, read && !isRefusal(read) ? read : undefined);
        this.#noteFault(result);
        // The refusal may also come from a cache behind this one, such as a runbook's.
        if (isOutdated(result)) this.#clear();
        return result;
      },
    };
  }

  async #readAhead(name: string, cluster: Cluster, objects: readonly Locator[]): Promise<void> {
    const unread = objects.filter((object) => !isSecret(object.kind) && !this.#objects.has(readKey(name, object)));
    for (const [object, found] of await listAhead(cluster, unread))
      await once(this.#objects, readKey(name, object), async () => this.#seen.note(found, object));
  }

  async #list(name: string, cluster: Cluster, query: ListQuery): Promise<KubeList | Refusal> {
    const list = this.#noteFault(await cluster.list(query));
    for (const item of isRefusal(list) ? [] : list.items) {
      const place = {
        namespace: textAt(item, "metadata", "namespace") || null,
        name: textAt(item, "metadata", "name"),
      };
      this.#seen.note(item, { cluster: asClusterName(name), kind: query.kind, ...place });
    }
    return list;
  }

  #noteFault<T>(answer: T): T {
    if (isRefusal(answer) && answer.isRetryable === true && answer.code === "cluster-unreachable")
      this.unanswered ??= answer;
    return answer;
  }

  #clear(): void {
    this.wasCleared = true;
    this.#objects.clear();
    this.#lists.clear();
    this.#seen.expire();
  }
}

const readKey = (cluster: string, object: Locator): string => `${cluster} ${pathOf(object)}`;

/** Each view of a cluster learns the values that it must hide by reading them itself. */
const isSecret = ({ group, kind }: Kind): boolean => group === "" && kind === "Secret";

/** Caches the answer, unless it is a refusal: the next call may succeed. */
function once<T>(cache: Map<string, Promise<T>>, key: string, ask: () => Promise<T>): Promise<T> {
  const answer =
    cache.get(key) ??
    ask().then((found) => {
      if (isRefusal(found)) cache.delete(key);
      return found;
    });
  cache.set(key, answer);
  return answer;
}
