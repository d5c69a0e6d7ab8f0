// What the receivers of Socket Mode and HTTP mode have in common: each payload goes to one handler, and gets one acknowledgement.
import { at, type Json } from "../../core/json/json.ts";
import type { Log } from "../../core/ports/log.ts";
import type { Ack } from "./receive/context.ts";

/** Never rejects. */
export type Deliver = (body: Json, ack: Ack) => Promise<void>;

export interface Receiver {
  /** Where HTTP mode listens; null in Socket Mode. */
  readonly port: number | null;
  /** Takes no further payloads. Never rejects. */
  stop(): Promise<void>;
}

interface Delivery {
  readonly handle: (body: Json, ack: Ack) => Promise<void>;
  readonly log: Log;
  readonly acknowledged: (ms: number) => void;
}

export function deliverTo({ handle, log, acknowledged }: Delivery): Deliver {
  return async (body, send) => {
    const from = performance.now();
    let isAcknowledged = false;
    const ack: Ack = async (response) => {
      if (isAcknowledged) return;
      isAcknowledged = true;
      await send(response);
      acknowledged(performance.now() - from);
    };
    try {
      // An event's acknowledgement carries no answer, and Slack repeats the event if it is late.
      await (at(body, "event") === undefined ? handle(body, ack) : Promise.all([ack(), handle(body, ack)]));
    } catch (error) {
      log.error("could not handle a payload from Slack", { error: error instanceof Error ? error : null });
    }
  };
}
