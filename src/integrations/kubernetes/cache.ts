// Caches the workloads, pods and nodes of one cluster from watches, and answers overviews from memory.
import type { ClusterName } from "../../core/ids.ts";
import { type JsonObject, textAt } from "../../core/json/json.ts";
import type { Kind, KubeObject, ObjectRef } from "../../core/kube/kube.ts";
import type { PodHistory } from "../../core/kube/pod-past.ts";
import type { Overview, OverviewScope, PodCounts, WorkloadRow } from "../../core/ports/clusters.ts";
import { podOf } from "../../kubernetes/affected/workloads.ts";
import { workloadState } from "../../kubernetes/health/workload-status.ts";
import { trimTemplate } from "../../kubernetes/network/serving.ts";
import { isNodeReady, trimNode } from "../../kubernetes/nodes.ts";
import { NamespaceRows } from "./namespace-rows.ts";
import {
  listUnhealthyPods,
  nextGraceEnd,
  PodCounter,
  type PodProblem,
  podRow,
  StringPool,
  worstFirst,
} from "./pod-rows.ts";
import type { Sink } from "./reflector.ts";
import type { CacheVisibility } from "./visibility.ts";
import { addPodCounts, filterVisibleRows, visibleWorkloadOverview } from "./visible-rows.ts";

interface WatchState {
  warm: boolean;
  live: boolean;
  heardAt: number;
  mark: number;
}

export interface CacheFreshness {
  readonly isWarm: boolean;
  /** In ms; null until it is warm. */
  readonly asOf: number | null;
}

interface ClusterRows {
  readonly rows: readonly WorkloadRow[];
  readonly troubles: readonly PodProblem[];
  readonly pods: PodCounts;
}

export class WorkloadCache {
  readonly #cluster: ClusterName;
  readonly #now: () => number;
  readonly #strings = new StringPool();
  readonly #namespaces = new Map<string, NamespaceRows>();
  readonly #nodes = new Map<string, { node: KubeObject; mark: number }>();
  readonly #sources: WatchState[] = [];
  /** Whether the server answered the last call, and when it last answered, in ms. */
  #isAnswering = true;
  #answeredAt = 0;
  #clusterRows: ClusterRows | null = null;
  #nodeCounts: Overview["nodes"] = null;
  #names: readonly string[] | null = null;
  /** The overviews computed in this second. Any event from the server clears them. */
  readonly #overviews = new Map<string, Overview>();
  #overviewsSecond = 0;
  readonly #templateOf = ({ namespace, kind, name }: ObjectRef): KubeObject | undefined =>
    this.#namespaces.get(namespace ?? "")?.workloads.get(`${kind.kind}/${name}`)?.template;

  constructor(cluster: ClusterName, now: () => number) {
    this.#cluster = cluster;
    this.#now = now;
  }

  /** True once every collection was listed. */
  get isWarm(): boolean {
    return this.#sources.length > 0 && this.#sources.every((source) => source.warm);
  }

  /** Reports whether everything was listed, and up to when all of it is current. Live watches count as current. It is cheap. */
  freshness(): CacheFreshness {
    const heardAt = this.#sources.map((source) => {
      if (!source.live) return source.heardAt;
      return this.#isAnswering ? this.#now() : Math.max(source.heardAt, this.#answeredAt);
    });
    return { isWarm: this.isWarm, asOf: this.isWarm ? Math.min(...heardAt) : null };
  }

  /** Called every few seconds. While the server does not answer, no cached data counts as live. */
  answers(isAnswering: boolean): void {
    if (isAnswering) this.#answeredAt = this.#now();
    if (isAnswering !== this.#isAnswering) this.#overviews.clear();
    this.#isAnswering = isAnswering;
  }

  /** Callers cache further reads by overview. After a change, those must be made anew. */
  forgetOverviews(): void {
    this.#overviews.clear();
  }

  podSink(): Sink {
    return this.#sink({
      put: (pod, mark) => {
        const [rows, row] = [this.#namespace(pod), podRow(pod, this.#strings, mark)];
        rows.pasts.put(pod, { row, before: rows.pods.get(row.name) }, this.#now());
        rows.putPod(row);
      },
      remove: (pod) => this.#namespace(pod).removePod(textAt(pod, "metadata", "name")),
      sweep: (mark) => {
        for (const rows of this.#namespaces.values()) {
          for (const pod of rows.pods.values()) if (pod.mark !== mark) rows.removePod(pod.name);
        }
      },
    });
  }

  nodeSink(): Sink {
    const name = (node: JsonObject): string => textAt(node, "metadata", "name");
    return this.#sink({
      put: (node, mark) => this.#nodes.set(name(node), { node: trimNode(node), mark }),
      remove: (node) => this.#nodes.delete(name(node)),
      sweep: (mark) => {
        for (const [key, node] of this.#nodes) if (node.mark !== mark) this.#nodes.delete(key);
      },
    });
  }

  /** Takes the kind (Deployment, StatefulSet or DaemonSet), because listed items don't include theirs. */
  workloadSink(kind: Kind): Sink {
    const keyOf = (object: JsonObject): string => `${kind.kind}/${textAt(object, "metadata", "name")}`;
    return this.#sink({
      put: (object, mark) => {
        const row = this.#row(kind, object);
        const template = trimTemplate(podOf(object));
        this.#namespace(object).putWorkload(keyOf(object), { row, template, mark });
      },
      remove: (object) => this.#namespace(object).removeWorkload(keyOf(object)),
      sweep: (mark) => {
        for (const rows of this.#namespaces.values()) {
          for (const [key, { row, mark: rowMark }] of rows.workloads) {
            if (row.object.kind.kind === kind.kind && rowMark !== mark) rows.removeWorkload(key);
          }
        }
      },
    });
  }

  /**
   * Returns null until every collection was listed. With a `visibility`, it includes only what that allows. Returns the same
   * object within a second unless the server sent an event, so callers may cache what they render from it.
   */
  overview(scope: OverviewScope, visibility: CacheVisibility | null = null): Overview | null {
    if (!this.isWarm) return null;
    const restriction = visibility === null || visibility.isAll ? null : visibility;
    const second = Math.floor(this.#now() / 1_000);
    if (second !== this.#overviewsSecond) this.#overviews.clear();
    this.#overviewsSecond = second;
    const key = restriction === null ? scopeKey(scope) : `${scopeKey(scope)}\n\n${restriction.key}`;
    const cached = this.#overviews.get(key);
    if (cached !== undefined) return cached;
    const rows = restriction === null ? this.#overview(scope) : this.#visibleOverview(scope, restriction);
    const pasts = this.#podHistories(scope).filter(
      ({ namespace }) => restriction === null || restriction.may("pods", namespace),
    );
    const overview = pasts.length === 0 ? rows : { ...rows, pasts };
    this.#overviews.set(key, overview);
    return overview;
  }

  /** Returns all nodes without bulky fields such as their images, or null unless every watch is live. */
  nodes(): readonly KubeObject[] | null {
    // The map is also empty if the bot may not list nodes.
    if (this.#nodes.size === 0 || !this.#isAnswering || !this.#sources.every(({ live }) => live)) return null;
    return [...this.#nodes.values()].map(({ node }) => node);
  }

  /** Names of all namespaces that hold anything, sorted. */
  namespaces(): readonly string[] {
    this.#names ??= [...this.#namespaces.keys()].sort();
    return this.#names;
  }

  #podHistories(scope: OverviewScope): readonly PodHistory[] {
    const historiesIn = (namespace: string): readonly PodHistory[] =>
      this.#namespaces.get(namespace)?.pasts.all(this.#now()) ?? [];
    if (scope.kind !== "workload")
      return scope.kind === "cluster" ? this.namespaces().flatMap(historiesIn) : historiesIn(scope.namespace);
    const { namespace, kind, name } = scope.object;
    return historiesIn(namespace ?? "").filter(({ workload }) => workload === `${kind.kind}/${name}`);
  }

  #visibleOverview(scope: OverviewScope, visibility: CacheVisibility): Overview {
    if (scope.kind === "workload")
      return visibleWorkloadOverview(this.#workloadOverview(scope.object), scope.object, visibility);
    const names = scope.kind === "namespace" ? [scope.namespace] : this.namespaces();
    const rows = names.map((name) => this.#namespaces.get(name)).filter((entry) => entry !== undefined);
    const visible = filterVisibleRows(rows, visibility);
    const overview = this.#buildOverview(visible.rows, visible.pods, visible.troubles);
    return { ...overview, isPartial: true, nodes: visibility.nodes ? overview.nodes : null };
  }

  #overview(scope: OverviewScope): Overview {
    switch (scope.kind) {
      case "cluster": {
        const whole = this.#wholeCluster();
        return this.#buildOverview(whole.rows, whole.pods, whole.troubles);
      }
      case "namespace": {
        const rows = this.#namespaces.get(scope.namespace);
        if (rows === undefined) return this.#buildOverview([], new PodCounter().counts(), []);
        return this.#buildOverview(rows.rows(), rows.counts(), rows.troubles());
      }
      case "workload":
        return this.#workloadOverview(scope.object);
    }
  }

  /** Every workload of a namespace, or of all. */
  workloads(namespace: string | null): readonly WorkloadRow[] {
    return namespace === null ? this.#wholeCluster().rows : (this.#namespaces.get(namespace)?.rows() ?? []);
  }

  #buildOverview(workloads: readonly WorkloadRow[], pods: PodCounts, troubles: readonly PodProblem[]): Overview {
    const broken = this.#sources.filter((source) => !source.live).map((source) => source.heardAt);
    // With a broken watch, the data is as old as the oldest broken one. Otherwise it is as fresh as the last response.
    const lastHeardAt = Math.max(this.#answeredAt, ...this.#sources.map((source) => source.heardAt));
    const withRollouts = [...this.#namespaces.values()].filter((rows) => rows.hasRolloutPods).map(({ name }) => name);
    return {
      ...(withRollouts.length === 0 ? {} : { rolloutNamespaces: withRollouts }),
      asOf: Math.min(lastHeardAt, ...broken),
      live: broken.length === 0 && this.#isAnswering,
      isPartial: false,
      nodes: this.#countNodes(),
      workloads,
      templateOf: this.#templateOf,
      pods,
      troubled: listUnhealthyPods(troubles, this.#now()),
      ...nextGraceEnd(troubles, this.#now()),
    };
  }

  #workloadOverview(object: ObjectRef): Overview {
    const rows = this.#namespaces.get(object.namespace ?? "");
    const key = `${object.kind.kind}/${object.name}`;
    const cached = rows?.workloads.get(key);
    const counter = new PodCounter();
    const troubles: PodProblem[] = [];
    const eachPod: PodProblem["pod"][] = [];
    for (const pod of rows?.pods.values() ?? []) {
      if (pod.workload !== key) continue;
      eachPod.push(pod);
      counter.add(pod, 1);
      if (pod.reason !== "") troubles.push({ namespace: object.namespace ?? "", pod });
    }
    return {
      ...this.#buildOverview(cached === undefined ? [] : [cached.row], counter.counts(), troubles.sort(worstFirst)),
      eachPod,
    };
  }

  #wholeCluster(): ClusterRows {
    if (this.#clusterRows !== null) return this.#clusterRows;
    const sorted = [...this.#namespaces.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    const pods = { total: 0, ready: 0, pending: 0, failed: 0 };
    for (const rows of sorted) addPodCounts(pods, rows.counts());
    const troubles = sorted.flatMap((rows) => rows.troubles()).sort(worstFirst);
    this.#clusterRows = { rows: sorted.flatMap((rows) => rows.rows()), troubles, pods };
    return this.#clusterRows;
  }

  #countNodes(): NonNullable<Overview["nodes"]> {
    if (this.#nodeCounts !== null) return this.#nodeCounts;
    let ready = 0;
    for (const { node } of this.#nodes.values()) if (isNodeReady(node)) ready += 1;
    this.#nodeCounts = { ready, total: this.#nodes.size };
    return this.#nodeCounts;
  }

  #row(kind: Kind, object: JsonObject): WorkloadRow {
    const state = workloadState({ ...object, kind: kind.kind });
    const ref: ObjectRef = {
      cluster: this.#cluster,
      kind,
      namespace: this.#strings.intern(textAt(object, "metadata", "namespace")),
      name: textAt(object, "metadata", "name"),
      uid: textAt(object, "metadata", "uid"),
    };
    return { object: ref, ...state };
  }

  #namespace(object: JsonObject): NamespaceRows {
    const name = textAt(object, "metadata", "namespace");
    const existing = this.#namespaces.get(name);
    if (existing !== undefined) return existing;
    const rows = new NamespaceRows(name);
    this.#namespaces.set(name, rows);
    this.#names = null;
    return rows;
  }

  #sink(handlers: {
    readonly put: (object: JsonObject, mark: number) => void;
    readonly remove: (object: JsonObject) => void;
    readonly sweep: (mark: number) => void;
  }): Sink {
    const source: WatchState = { warm: false, live: false, heardAt: 0, mark: 0 };
    this.#sources.push(source);
    const invalidate = (): void => {
      this.#clusterRows = null;
      this.#nodeCounts = null;
      this.#overviews.clear();
    };
    return {
      listing: () => {
        source.mark += 1;
      },
      put: (object) => {
        handlers.put(object, source.mark);
        invalidate();
      },
      remove: (object) => {
        handlers.remove(object);
        invalidate();
      },
      listed: () => {
        handlers.sweep(source.mark);
        for (const [name, rows] of this.#namespaces) if (rows.isEmpty) this.#namespaces.delete(name);
        this.#names = null;
        source.warm = true;
        source.live = true;
        source.heardAt = this.#now();
        invalidate();
      },
      heard: (live) => {
        source.live = live;
        if (live) {
          source.heardAt = this.#now();
          this.#isAnswering = true;
        }
        this.#overviews.clear();
      },
    };
  }
}

function scopeKey(scope: OverviewScope): string {
  switch (scope.kind) {
    case "cluster":
      return "";
    case "namespace":
      return scope.namespace;
    case "workload":
      return `${scope.object.namespace}/${scope.object.kind.kind}/${scope.object.name}`;
  }
}
