// The public API of `countersign/operator-kit`, for authors of operators.

import type { BrokerAddress } from "../core/ports/broker.ts";
import type { Log } from "../core/ports/log.ts";
import { systemClock } from "../core/time/system-clock.ts";
import { openNats } from "../integrations/nats/broker.ts";
import type { Operator } from "./operator.ts";
import { type Served, serveOn } from "./serve.ts";

export type { Json, JsonObject } from "../core/json/json.ts";
export { manifestOf } from "./manifest.ts";
export type * from "./operator.ts";
export type { Served };

export interface ServeOptions {
  /** The name in the operator's manifest. */
  readonly name: string;
  /** One for each type of resource. */
  readonly operators: readonly Operator[];
  readonly nats: Omit<BrokerAddress, "privateAddresses">;
  /** The default is the console. */
  readonly log?: Pick<Log, "warn">;
}

/** Creates the stream and bucket if they are missing. Rejects if NATS is unusable at the start, and reconnects later. */
export async function serveOperator({ nats, log = console, ...served }: ServeOptions): Promise<Served> {
  const broker = openNats({ ...nats, privateAddresses: true });
  try {
    const { stop } = await serveOn({ ...served, broker, clock: systemClock, log });
    return { stop: () => stop().finally(() => broker.close()) };
  } catch (error) {
    await broker.close();
    throw error;
  }
}
