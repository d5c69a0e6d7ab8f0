// Reads the objects for `reach` with the person's rights and within the policy, and records what it could not read.
import { textAt } from "../../../core/json/json.ts";
import { type Kind, type KubeObject, type ObjectRef, resourceName } from "../../../core/kube/kube.ts";
import { metadataName } from "../../../core/kube/object-fields.ts";
import type { Checks } from "../../../core/ports/checks.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { detailOf, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Target } from "../../../core/verbs/params.ts";
import { createLister, type ListFilter, readPages } from "../../../kubernetes/live/list.ts";

export const [pods, services] = ["pods", "services"];
export const networkPolicies = "networkpolicies.networking.k8s.io";

/** A list is read in pages, up to 5,000 objects. */
const paging = { limit: 500, maxPages: 10, keep: (object: KubeObject) => object };

export const objectNamespace = (object: KubeObject | null): string => textAt(object, "metadata", "namespace");

/** The API server's text only repeats who may not list what. */
const withoutServerText = (refusal: Refusal, { cluster }: ObjectRef): string =>
  detailOf(refusal, "missing-right")?.group === undefined ? refusal.message : `Forbidden by cluster ${cluster}.`;

export class Reader {
  readonly #cluster: Cluster;
  readonly #checks: Pick<Checks, "denies">;
  readonly #lists = new Map<string, Promise<readonly KubeObject[] | null>>();
  readonly #unread = new Set<string>();
  #hasSkippedPods = false;
  readonly from: ObjectRef;
  readonly kinds: readonly Kind[];

  constructor(ports: { cluster: Cluster; checks: Pick<Checks, "denies"> }, from: ObjectRef, kinds: readonly Kind[]) {
    const { cluster } = ports;
    this.#checks = ports.checks;
    this.from = from;
    this.kinds = kinds;
    this.#cluster = { ...cluster, list: async (query) => this.#checkPlace(query.namespace) ?? cluster.list(query) };
  }

  get unread(): readonly string[] {
    return [...this.#unread].toSorted();
  }

  noteUnread(sentence: string): void {
    this.#unread.add(sentence);
  }

  get hasSkippedPods(): boolean {
    return this.#hasSkippedPods;
  }

  noteSkippedPods(sentence: string): void {
    this.#hasSkippedPods = true;
    this.noteUnread(sentence);
  }

  kind(resource: string): Kind | undefined {
    return this.kinds.find((kind) => resourceName({ kind }) === resource);
  }

  /** The policy has decided the command on FROM alone, so it is asked again about every other namespace. */
  #checkPlace(namespace: string | null): Refusal | null {
    const { cluster } = this.from;
    if (namespace === this.from.namespace) return null;
    return this.#check(namespace === null ? { kind: "cluster", cluster } : { kind: "namespace", cluster, namespace });
  }

  #check(target: Target): Refusal | null {
    const why = this.#checks.denies("reach", [target]);
    return why === null ? null : refuse("cluster-forbids", why, "Details: `/ops can-i reach`");
  }

  /** Asks the policy about an object at the other end, since a rule may name it. */
  checkObject(kind: Kind, namespace: string, name: string): Refusal | null {
    const object = { cluster: this.from.cluster, kind, namespace, name, uid: "" };
    return this.#checkPlace(namespace) ?? this.#check({ kind: "object", object });
  }

  /** Returns null if there is no such object. The caller decides whether a refusal matters. */
  async get(resource: string, namespace: string, name: string): Promise<KubeObject | null | Refusal> {
    const kind = this.kind(resource);
    if (kind === undefined) return null;
    const object = { cluster: this.from.cluster, kind, namespace, name };
    return this.checkObject(kind, namespace, name) ?? this.#cluster.read(object);
  }

  async getNamespace(name: string): Promise<KubeObject | null | Refusal> {
    const kind = this.kind("namespaces");
    if (kind === undefined) return null;
    return this.#checkPlace(name) ?? this.#cluster.read({ cluster: this.from.cluster, kind, namespace: null, name });
  }

  /** Returns null, and records why, unless the whole list was read. A part of a list proves nothing. */
  list(resource: string, namespace: string, labelSelector = ""): Promise<readonly KubeObject[] | null> {
    const key = `${resource} ${namespace} ${labelSelector}`;
    const list = this.#lists.get(key) ?? this.#list(resource, namespace, labelSelector);
    this.#lists.set(key, list);
    return list;
  }

  async #list(resource: string, namespace: string, labelSelector: string): Promise<readonly KubeObject[] | null> {
    const kind = this.kind(resource);
    const query = { ...paging, namespace, ...(labelSelector === "" ? {} : { labelSelector }) };
    const listed = kind === undefined ? null : await readPages(this.#cluster, { ...query, kind });
    if (listed === null) this.noteUnread(`The cluster does not serve ${resource}.`);
    else if (isRefusal(listed))
      this.noteUnread(`The ${kind?.resource} in ${namespace}: ${withoutServerText(listed, this.from)}`);
    else if (listed.gaps.length > 0) this.noteUnread(`The ${listed.gaps.join(" ")}`);
    else return listed.items.map(({ object }) => object);
    return null;
  }

  /** Lists in every namespace that the person may read. Ask `mayShow` before you name a result. */
  async search(resource: string, filter: ListFilter): Promise<{ found: readonly KubeObject[]; isWhole: boolean }> {
    const list = await createLister(this.#cluster, null);
    if (isRefusal(list)) return { found: [], isWhole: false };
    const qualified = resource.includes(".") ? resource : `${resource}.`;
    const wide = await list(qualified, filter);
    // A person who may not list namespaces can still read that of FROM.
    const isOwnMissing =
      wide.items.length === 0 && !wide.whole.includes(null) && !wide.whole.includes(this.from.namespace);
    const { items } = isOwnMissing ? await list(qualified, { ...filter, namespaces: [this.from.namespace] }) : wide;
    return { found: items.map(({ object }) => object), isWhole: wide.whole.includes(null) };
  }

  /** Whether the policy lets the person see this object, which a list has returned. */
  mayShow(resource: string, object: KubeObject): boolean {
    const kind = this.kind(resource);
    return kind !== undefined && this.checkObject(kind, objectNamespace(object), metadataName(object)) === null;
  }
}
