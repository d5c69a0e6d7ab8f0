// Everything outside the bot: the cluster, its pods and their requests. It notes what really happens.

import { keyOf } from "../../../demo/cluster/object.ts";
import { namespace } from "../../../demo/cluster/seed/workload.ts";
import type { StoreEvent } from "../../../demo/cluster/storage.ts";
import { EventClock } from "../clock.ts";
import { Random } from "../random.ts";
import { type Change, onsetOf, Truth, type Write } from "../truth.ts";
import { type App, type Fields, fieldsOf } from "./apps.ts";
import { createCluster } from "./cluster.ts";
import { Metrics } from "./metrics.ts";
import { Pod } from "./pod.ts";

export const midnight = Date.UTC(2030, 0, 8);
export const tickMs = 5_000;

interface Load {
  /** Of each app. */
  readonly requestsPerSecond: number;
  readonly usualErrors: number;
  readonly scrapeMs: number;
}

type Writer = Pick<Write, "change" | "role" | "request">;

export class World {
  readonly clock = new EventClock(midnight);
  readonly cluster = createCluster(this.clock);
  readonly metrics = new Metrics();
  readonly random: Random;
  readonly load: Load;
  truth = new Truth();
  readonly #apps: readonly App[];
  readonly #pods = new Map<string, Pod>();
  #writer: Writer | null = null;
  #ticks = 0;

  constructor(seed: number, apps: readonly App[], load: Load) {
    this.random = new Random(`world ${seed}`);
    this.load = load;
    this.#apps = apps;
    for (const name of new Set(apps.map((app) => app.namespace))) this.cluster.objects.put(namespace(name, {}));
    this.cluster.storage.onChange((event) => (event.resource === "/pods" ? this.#onPod(event) : this.#onWrite(event)));
    this.#keepServing();
  }

  writeAs<T>(writer: Writer | null, write: () => T): T {
    this.#writer = writer;
    try {
      return write();
    } finally {
      this.#writer = null;
    }
  }

  /** Jumps over quiet hours. Their last quarter of an hour has metrics. */
  skipTo(at: number): void {
    this.metrics.forget();
    this.clock.skip(Math.max(0, at - 900_000 - this.clock.now()));
    for (; this.clock.now() < at; this.clock.skip(tickMs)) this.#serve();
  }

  #keepServing(): void {
    this.#serve();
    this.clock.after(tickMs, () => this.#keepServing());
  }

  #onPod({ type, object }: StoreEvent): void {
    const { name, deletionTimestamp } = object.metadata;
    if (type === "ADDED") this.#pods.set(name, new Pod(this, object));
    if (type !== "DELETED" && deletionTimestamp === undefined) return;
    this.#pods.get(name)?.stop();
    if (this.#pods.delete(name)) this.clock.after(2_000, () => this.cluster.storage.remove("/pods", keyOf(object)));
  }

  #onWrite({ type, object, previous }: StoreEvent): void {
    if (this.#writer === null || !["Deployment", "ConfigMap", "NetworkPolicy"].includes(object.kind ?? "")) return;
    if (type === "DELETED") return;
    const isCreated = previous === undefined && object.kind === "Deployment";
    const was = fieldsOf(previous);
    const is = isCreated ? { uid: object.metadata.uid ?? "" } : fieldsOf(object);
    const changed = Object.keys({ ...was, ...is }).filter((field) => was[field] !== is[field]);
    if (changed.length === 0) return;
    const only = (fields: Fields): Fields => Object.fromEntries(changed.map((field) => [field, fields[field] ?? ""]));
    const at = this.clock.now();
    const { change, role, request } = this.#writer;
    this.truth.writes.push({ ...this.#writer, at, object: object.metadata.name, before: only(was), after: only(is) });
    change.writtenAt ??= at;
    if (role !== "return" || !changed.includes(change.field)) return;
    const returned = { title: `the return of ${change.title}`, value: fieldsOf(object)[change.field] ?? "" };
    const origin = { request: request ?? undefined, writtenAt: at };
    this.truth.changes.push({ ...change, kind: "return", ...returned, ...origin, fault: change.returnFault });
  }

  #serve(): void {
    this.#ticks += 1;
    const byWorkload = Map.groupBy(this.#pods.values(), ({ workload }) => workload);
    for (const app of this.#apps) {
      const pods = byWorkload.get(app.name) ?? [];
      const shared = this.#sharedFaults(app);
      const requests = (this.load.requestsPerSecond * tickMs) / 1_000 / pods.filter((pod) => pod.isReady).length;
      this.truth.noteRunning(
        app.name,
        { replicas: this.#fields("apps/deployments", app).replicas ?? "" },
        this.clock.now(),
      );
      for (const pod of pods) this.#servePod(app, pod, { requests, shared });
    }
  }

  #servePod(app: App, pod: Pod, { requests, shared }: { requests: number; shared: readonly Change[] }): void {
    const { truth, metrics, random, load } = this;
    const now = this.clock.now();
    truth.noteRunning(app.name, pod.values, now);
    if (pod.brokenBy !== undefined) truth.noteHarm(app.name, pod.brokenBy, now);
    if (pod.isReady) {
      let good = 1 - load.usualErrors;
      for (const cause of [...shared, ...pod.faults]) {
        if (cause.fault?.kind !== "errors" || now < onsetOf(cause)) continue;
        good *= 1 - cause.fault.share;
        truth.noteHarm(app.name, cause, now);
      }
      metrics.count({ namespace: app.namespace, pod: pod.name, code: "200" }, random.count(requests * good));
      metrics.count({ namespace: app.namespace, pod: pod.name, code: "500" }, random.count(requests * (1 - good)));
    }
    const phase = pod.name.charCodeAt(pod.name.length - 1);
    if (pod.isRunning && (this.#ticks + phase) % (load.scrapeMs / tickMs) === 0) metrics.scrape(pod.name, now);
  }

  /** What harms old and new pods alike. */
  #sharedFaults(app: App): readonly Change[] {
    const { truth, clock } = this;
    if (!truth.changes.some(({ fault }) => fault !== undefined)) return [];
    const faultsOf = (resource: string, name: string) => truth.faultsOf(name, this.#fields(resource, { ...app, name }));
    return [
      ...faultsOf("/configmaps", `${app.name}-files`),
      ...faultsOf("apps/deployments", `${app.name}-db`),
      ...faultsOf("networking.k8s.io/networkpolicies", `${app.name}-egress`),
      ...truth.changes.filter(
        (one) => one.hits?.includes(app.name) && clock.now() < onsetOf(one) + (one.lengthMs ?? 0),
      ),
    ];
  }

  #fields(resource: string, app: App): Fields {
    return this.truth.changes.length === 0 ? {} : fieldsOf(this.cluster.storage.get(resource, app));
  }
}
