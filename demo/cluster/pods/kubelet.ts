// The kubelet of every node: keeps one worker for each pod that is bound to a node.
import type { ControllerContext } from "../controllers/context.ts";
import type { KubeObject } from "../object.ts";
import { startEphemeralContainers } from "./command-containers.ts";
import { PodWorker } from "./pod-worker.ts";

/** test/contracts/kubelet.ts holds it to what a real kubelet does. */
export class Kubelet {
  readonly #context: ControllerContext;
  readonly #workers = new Map<string, PodWorker>();
  #addresses = 10;

  constructor(context: ControllerContext) {
    this.#context = context;
  }

  /** Called after every change of a pod that is bound to a node. */
  notice(pod: KubeObject): void {
    const uid = pod.metadata.uid ?? "";
    const known = this.#workers.get(uid);
    const worker = known ?? new PodWorker(this.#context, pod, () => this.#nextAddress());
    this.#workers.set(uid, worker);
    if (pod.metadata.deletionTimestamp !== undefined) worker.delete();
    else if (known === undefined) worker.start();
    else startEphemeralContainers(this.#context, pod);
  }

  forget(uid: string): void {
    this.#workers.delete(uid);
    this.#context.logs.forgetPod(uid);
  }

  #nextAddress(): string {
    return `10.244.${1 + Math.floor(this.#addresses / 250)}.${(this.#addresses++ % 250) + 2}`;
  }
}
