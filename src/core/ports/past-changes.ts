// The port that lists the bot's past changes to an object, limited to what anybody may be shown.
import type { RequestId } from "../ids.ts";
import { fullName, type Locator } from "../kube/kube.ts";
import type { Invocation, Plan } from "../records/plan.ts";
import type { RequestState } from "../records/request-states.ts";
import type { TemporaryChange } from "../records/temporary-change.ts";
import type { History } from "../records/workload-history.ts";

export interface PastChange {
  readonly invocation: Invocation;
  readonly plan: Plan;
  readonly state: RequestState;
  readonly startedAt?: number | undefined;
  /** For a timed edit: when its last field ended. Absent in older requests. */
  readonly timedEndedAt?: number | undefined;
  /** A phrase that names the request after a verb, such as " in inc-1 by r-4k7m2qx". It is empty for a private request. */
  readonly credit: string;
  /** Absent for a private request. */
  readonly request?: RequestId;
  /** The check after the change found that it made things worse. */
  readonly isWorse?: boolean;
  /** The history puts its trouble down to changes of other objects. */
  readonly isCleared?: boolean;
  /** Its automatic undo has run. */
  readonly isUndone?: boolean;
}

/** A field that the bot has changed for a time, and will put back. */
export type HeldField = Pick<TemporaryChange, "object" | "field" | "before" | "during" | "hold">;

export interface PastChanges {
  /** Lists the requests that wrote all their changes, newest first. `object` is a full name. */
  list(object: string): Promise<readonly PastChange[]>;
  /** The `credit` of this request; empty where it is not known. */
  creditFor(request: string): Promise<string>;
  /** It has private requests too, so a verb names a request only by its `credit`. */
  history(object: Locator): Promise<History>;
  held(): Promise<readonly HeldField[]>;
  /** The plan of a request that wrote all its changes, with the private incident that it belongs to. */
  get(request: string): Promise<{ readonly plan: Plan; readonly privateTo: string | undefined } | null>;
}

/** For callers without a store. */
export const noPastChanges: PastChanges = {
  list: async () => [],
  creditFor: async () => "",
  history: async (object) => ({ id: fullName(object), writes: [], harms: [], owed: [] }),
  held: async () => [],
  get: async () => null,
};
