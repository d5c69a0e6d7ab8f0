// The port for the canary verbs, which acts for the person who typed the command.
import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Refusal } from "../../../core/refusal.ts";

export interface Canaries {
  /** Refuses while another request's canary runs on the route. */
  checkRouteFree(route: ObjectRef, request: string | undefined): Promise<Refusal | null>;
  /** The key of the cluster's Prometheus, if the policy lets the person read it. */
  serverFor(cluster: string, instance: string | undefined): string | Refusal;
  /** Records the request to stop. A job then restores the weights. */
  stop(request: string): Promise<Refusal | null>;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    readonly canaries: Canaries;
  }
}
