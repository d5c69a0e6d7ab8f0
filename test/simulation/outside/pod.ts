// Runs one pod as a kubelet does. Its program fails if one of the values that it started with is harmful.

import { asObject, asString, at } from "../../../demo/cluster/json.ts";
import { apiTime, type KubeObject, keyOf } from "../../../demo/cluster/object.ts";
import { type ContainerLifecycle, podStatus } from "../../../demo/cluster/pods/pod-status.ts";
import type { EventClock } from "../clock.ts";
import type { Random } from "../random.ts";
import { type Change, onsetOf, type Truth } from "../truth.ts";
import { containerFields, type Fields, fieldsOf } from "./apps.ts";
import type { SimulatedCluster } from "./cluster.ts";

interface PodHost {
  readonly clock: EventClock;
  readonly cluster: SimulatedCluster;
  readonly random: Random;
  readonly truth: Truth;
}

export class Pod {
  readonly name: string;
  readonly workload: string;
  values: Fields;
  /** The change that keeps it from running. */
  brokenBy: Change | undefined;
  readonly #host: PodHost;
  readonly #object: KubeObject;
  readonly #createdAt: number;
  #life: ContainerLifecycle = { state: { kind: "waiting", reason: "ContainerCreating" }, last: undefined, restarts: 0 };
  #timers: (() => void)[] = [];

  constructor(host: PodHost, object: KubeObject) {
    this.#host = host;
    this.#object = object;
    this.#createdAt = host.clock.now();
    this.name = object.metadata.name;
    this.workload = object.metadata.labels?.["app.kubernetes.io/name"] ?? "";
    this.values = containerFields(object);
    this.#later(0, () => this.#report({}));
    this.#later(host.random.between(1_000, 4_000), () => this.#pull());
  }

  get isRunning(): boolean {
    return this.#life.state.kind === "running";
  }

  get isReady(): boolean {
    return this.#life.state.kind === "running" && this.#life.state.ready;
  }

  get faults(): readonly Change[] {
    return [this.workload, `${this.workload}-settings`].flatMap((name) => this.#host.truth.faultsOf(name, this.values));
  }

  stop(): void {
    for (const cancel of this.#timers.splice(0)) cancel();
  }

  #pull(): void {
    const cause = this.faults.find(({ fault }) => fault?.kind === "missing image");
    if (cause === undefined) {
      this.#start();
      return;
    }
    this.#breakBy(cause);
    const image = asString(this.#container.image);
    const message = `rpc error: code = NotFound desc = failed to pull and unpack image "${image}": ${image}: not found`;
    this.#report({ state: { kind: "waiting", reason: "ErrImagePull", message } });
    const backOff = `Back-off pulling image "${image}": ErrImagePull: ${message}`;
    this.#later(12_000, () =>
      this.#report({ state: { kind: "waiting", reason: "ImagePullBackOff", message: backOff } }),
    );
  }

  #start(): void {
    const { clock, cluster, random } = this.#host;
    const name = asString(at(this.#container, "envFrom", 0, "configMapRef", "name"));
    this.values = { ...this.values, ...fieldsOf(cluster.storage.get("/configmaps", { ...keyOf(this.#object), name })) };
    const ready = this.#container.readinessProbe === undefined;
    const state = { kind: "running", startedAt: apiTime(clock.now()), started: true, ready } as const;
    this.#report({ state });
    if (!ready) this.#later(random.between(4_000, 10_000), () => this.#report({ state: { ...state, ready: true } }));
    const { faults } = this;
    if (!faults.some((cause) => cause === this.brokenBy)) this.brokenBy = undefined;
    for (const cause of faults) {
      if (cause.fault?.kind !== "crash") continue;
      const runMs = Math.max(0, onsetOf(cause) - clock.now()) + cause.fault.runMs;
      this.#later(runMs, () => this.#crash(cause, state.startedAt));
    }
  }

  /** The first restart comes at once. Then the back-off doubles from 10 s to five minutes. */
  #crash(cause: Change, startedAt: string): void {
    const { clock, truth } = this.#host;
    const { restarts } = this.#life;
    this.stop();
    this.#breakBy(cause);
    truth.crashes.push({ at: clock.now(), podCreatedAt: this.#createdAt, values: this.values });
    const last = { reason: "Error", exitCode: 1, startedAt, finishedAt: apiTime(clock.now()) } as const;
    this.#report({ state: { kind: "terminated", end: last } });
    const waitMs = restarts === 0 ? 1_000 : Math.min(300_000, 5_000 * 2 ** restarts);
    const message = `back-off ${waitMs / 1_000}s restarting failed container=app pod=${this.name}`;
    const state = { kind: "waiting", reason: "CrashLoopBackOff", message } as const;
    if (restarts > 0) this.#later(Math.min(12_000, waitMs - 1_000), () => this.#report({ state, last }));
    this.#later(waitMs, () => {
      this.#life = { ...this.#life, last, restarts: restarts + 1 };
      this.#start();
    });
  }

  #breakBy(cause: Change): void {
    this.brokenBy = cause;
    this.#host.truth.noteHarm(this.workload, cause, this.#host.clock.now());
  }

  get #container() {
    return asObject(at(this.#object, "spec", "containers", 0));
  }

  #later(ms: number, step: () => void): void {
    this.#timers.push(this.#host.clock.after(ms, step));
  }

  #report(next: Partial<ContainerLifecycle>): void {
    const { cluster, clock } = this.#host;
    const life = { ...this.#life, ...next };
    this.#life = life;
    const pod = cluster.storage.get("/pods", keyOf(this.#object));
    if (pod === undefined) return;
    const status = podStatus({
      pod,
      init: [],
      apps: [{ spec: this.#container, life }],
      phase: life.state.kind === "waiting" && life.last === undefined ? "Pending" : "Running",
      hostIp: "172.18.0.2",
      podIp: "10.244.1.2",
      startTime: apiTime(this.#createdAt),
      time: apiTime(clock.now()),
    });
    cluster.storage.put("/pods", { ...pod, status });
  }
}
