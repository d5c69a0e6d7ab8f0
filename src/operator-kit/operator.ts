// The interface of an operator: three functions for each type of resource. The kit does the rest.
import type { JsonObject } from "../core/json/json.ts";

export interface Resource {
  readonly workspace: string;
  readonly name: string;
  /** The bot has checked it against `specSchema`. */
  readonly spec: JsonObject;
}

/** The outside platform's identifier of a run, such as `{ runId }`. The kit stores it. */
export type Handle = JsonObject;

export interface Call {
  /** Names one run, and is the same in each attempt at it. At most 64 letters, digits and hyphens. */
  readonly key: string;
  /** When the first attempt at this run began, in ms. */
  readonly startedAt: number;
  /** Aborted at the call's deadline. */
  readonly signal: AbortSignal;
}

export interface ApplyCall extends Call {
  /** An earlier attempt with this key may have reached the platform: find its run, and start no second one. */
  readonly isRepeat: boolean;
}

/** The call certainly had no effect. */
export interface Refused {
  readonly kind: "refused";
  readonly says: string;
}

/** No answer, or an unusable one. `says` describes what was seen. */
export interface Unknown {
  readonly kind: "unknown";
  readonly says: string;
}

export const runtimes = ["pending", "running", "succeeded", "failed", "stopped"] as const;
export type Runtime = (typeof runtimes)[number];

export interface Observed {
  readonly kind: "observed";
  readonly runtime: Runtime;
  /** The platform's own message: why the run failed, or its status. */
  readonly says?: string;
  /** Shown with the resource: the run's id, its page, the rows that it wrote. */
  readonly metadata?: Readonly<Record<string, string>>;
}

/** `says` and metadata must never hold a credential. A function that throws counts as `unknown`. */
export interface Operator {
  /** What a resource's manifest names as `resource.type`. */
  readonly type: string;
  /** JSON Schema 2020-12. */
  readonly specSchema: JsonObject;
  /** Starts a run. After `unknown` the kit calls again, with the same key and `isRepeat`. */
  apply(
    resource: Resource,
    call: ApplyCall,
  ): Promise<{ readonly kind: "started"; readonly handle: Handle } | Refused | Unknown>;
  /** Changes nothing. */
  query(resource: Resource, handle: Handle, call: Call): Promise<Observed | Unknown>;
  /** Ends the run, for `stop` and before `delete`. A second call does no harm. The kit confirms the end by `query`. */
  remove(resource: Resource, handle: Handle, call: Call): Promise<{ readonly kind: "accepted" } | Refused | Unknown>;
}
