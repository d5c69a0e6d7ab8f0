// Runs one pod: starts its containers in order, reports its status, and ends it.
import { dayMs } from "../../../src/core/time/duration.ts";
import {
  type ControllerContext,
  type EventDetails,
  kindOf,
  now,
  nowMs,
  record,
  specOf,
} from "../controllers/context.ts";
import { asObjects, asString, at } from "../json.ts";
import { controllerOf, type KubeObject, keyOf } from "../object.ts";
import { Container, type ContainerHost } from "./container.ts";
import { checkVolumes } from "./missing-config.ts";
import { type PodFacts, podStatus } from "./pod-status.ts";

const RESOURCE = "/pods";

export class PodWorker implements ContainerHost {
  readonly context: ControllerContext;
  readonly #nextAddress: () => string;
  readonly #init: readonly Container[];
  readonly #apps: readonly Container[];
  readonly #startTime: string;
  #pod: KubeObject;
  #isOver = false;
  #isDeleted = false;

  constructor(context: ControllerContext, pod: KubeObject, nextAddress: () => string) {
    this.context = context;
    this.#pod = pod;
    this.#nextAddress = nextAddress;
    this.#startTime = asString(at(pod, "status", "startTime"), now(context));
    this.#init = asObjects(specOf(pod).initContainers).map(
      (spec) => new Container(this, asString(spec.name), spec.restartPolicy === "Always" ? "sidecar" : "init"),
    );
    this.#apps = asObjects(specOf(pod).containers).map((spec) => new Container(this, asString(spec.name), "app"));
  }

  get pod(): KubeObject {
    this.#pod = this.#stored() ?? this.#pod;
    return this.#pod;
  }

  get #containers(): readonly Container[] {
    return [...this.#init, ...this.#apps];
  }

  #stored(): KubeObject | undefined {
    const pod = this.context.registry.storage.get(RESOURCE, keyOf(this.#pod));
    return pod?.metadata.uid === this.#pod.metadata.uid ? pod : undefined;
  }

  /** A pod that was kept goes on from its stored status. */
  start(): void {
    const { pod } = this;
    if (["Succeeded", "Failed"].includes(asString(at(pod, "status", "phase")))) {
      for (const container of this.#apps) container.print(() => this.context.outputOf?.(pod)?.lines ?? []);
      return;
    }
    if (at(pod, "status", "containerStatuses") === undefined) this.#write("Pending");
    else for (const container of this.#containers) container.restore();
    if (this.#containers.some((one) => !one.isLaunched)) this.#mount();
    const seconds = specOf(pod).activeDeadlineSeconds;
    if (typeof seconds === "number") this.#failAt(Date.parse(this.#startTime) + seconds * 1000);
  }

  #mount(): void {
    const message = checkVolumes(this.context.registry.storage, this.pod);
    if (message === null) {
      this.#launchNext();
      return;
    }
    this.event({ type: "Warning", reason: "FailedMount", message });
    this.later(this.context.pace.crashBackOffMs, () => this.#mount());
  }

  #launchNext(): void {
    const holding = this.#init.find((one) => !one.letsNextStart);
    for (const container of holding === undefined ? this.#apps : [holding]) container.launch();
  }

  changed(): void {
    const isInitFailed = this.#init.some((one) => one.outcome === "Failed");
    if (isInitFailed || this.#apps.every((one) => one.outcome !== undefined)) {
      this.#stop(0);
      this.#write(this.#apps.every((one) => one.outcome === "Succeeded") ? "Succeeded" : "Failed");
      return;
    }
    const haveRun = this.#apps.every(({ life }) => life.state.kind !== "waiting" || life.last !== undefined);
    this.#write(haveRun ? "Running" : "Pending");
    this.#launchNext();
  }

  /** Its programs exit with 0 on SIGTERM, so only the event tells of the eviction. */
  evict(message: string): void {
    this.event({ type: "Warning", reason: "Evicted", message });
    this.#stop(0);
    for (const container of this.#containers) this.context.logs.remove(container.run);
    this.#write("Succeeded");
  }

  #failAt(deadlineMs: number): void {
    const leftMs = deadlineMs - nowMs(this.context);
    if (leftMs > 0) {
      // Node's timers overflow after 24 days.
      this.later(Math.min(leftMs, dayMs), () => this.#failAt(deadlineMs));
      return;
    }
    const why = {
      reason: "DeadlineExceeded",
      message: "Pod was active on the node longer than the specified deadline",
    };
    this.event({ type: "Normal", ...why });
    this.#stop(137);
    this.#write("Failed", why);
  }

  #stop(exitCode: number): void {
    this.#isOver = true;
    for (const container of this.#containers) container.stop(exitCode);
  }

  delete(): void {
    if (this.#isDeleted) return;
    this.#isDeleted = true;
    this.#stop(0);
    const { registry, pace } = this.context;
    const graceMs = (this.pod.metadata.deletionGracePeriodSeconds ?? 30) * 1000;
    registry.timeline.after(Math.min(graceMs, pace.podReadyMs * 0.5), () => {
      const pod = this.#stored();
      if (pod === undefined) return;
      // To look for dependents reads every object, and only a StatefulSet's pod gets some: its claims.
      const mayOwn = controllerOf(pod)?.kind === "StatefulSet";
      if ((pod.metadata.finalizers ?? []).length === 0 && !mayOwn) registry.storage.remove(RESOURCE, keyOf(pod));
      else registry.delete(kindOf(this.context, RESOURCE), keyOf(pod), { gracePeriodSeconds: 0 });
    });
  }

  later(delayMs: number, step: () => void): void {
    this.context.registry.timeline.after(delayMs, () => {
      if (!this.#isOver && this.#stored() !== undefined) step();
    });
  }

  event(details: Omit<EventDetails, "component" | "host">): void {
    record(this.context, this.pod, { ...details, component: "kubelet", host: asString(specOf(this.pod).nodeName) });
  }

  #write(phase: PodFacts["phase"], why?: { readonly reason: string; readonly message: string }): void {
    const { pod, context } = this;
    const node = context.registry.storage.get("/nodes", { namespace: "", name: asString(specOf(pod).nodeName) });
    const status = podStatus({
      pod,
      init: this.#init,
      apps: this.#apps,
      phase,
      hostIp: asString(at(node, "status", "addresses", 0, "address"), "172.18.0.2"),
      podIp: asString(at(pod, "status", "podIP")) || this.#nextAddress(),
      startTime: this.#startTime,
      time: now(context),
    });
    const options = { manager: "kubelet", subresource: "status" };
    context.registry.update(kindOf(context, RESOURCE), keyOf(pod), options, (current) => ({
      ...current,
      status: { ...status, ...why },
    }));
  }
}
