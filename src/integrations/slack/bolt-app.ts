// The Bolt app of both modes: each payload goes to one handler, and gets one acknowledgement.
import { App, type Receiver, type ReceiverEvent } from "@slack/bolt";
import { at, type Json } from "../../core/json/json.ts";
import type { Log } from "../../core/ports/log.ts";
import { slackLogger } from "./logger.ts";
import type { Ack } from "./receive/context.ts";

export interface BoltSettings {
  readonly receiver: Receiver;
  readonly handle: (body: Json, ack: Ack) => Promise<void>;
  readonly log: Log;
  readonly acknowledged: (ms: number) => void;
}

/** The data that travels with a payload through Bolt's context. */
interface Delivery {
  readonly ack: Ack;
  isHandled: boolean;
}

/** A receiver sets `isReplay` among a payload's custom properties if it has delivered the same request before. */
export class BoltApp extends App {
  readonly #settings: BoltSettings;
  readonly #inFlight = new Set<Promise<void>>();

  constructor(settings: BoltSettings) {
    super({
      receiver: settings.receiver,
      // With a token, Bolt would call auth.test and keep clients of its own.
      authorize: async () => ({}),
      clientOptions: { fetch: () => Promise.reject(new Error("Bolt makes no calls")), retryConfig: { retries: 0 } },
      attachFunctionToken: false,
      // Edits of the bot's own posts must reach the handler.
      ignoreSelf: false,
      convoStore: false,
      logger: slackLogger(settings.log),
    });
    this.#settings = settings;
    this.use(({ body, context }) => {
      const delivery: Delivery = context.delivery;
      delivery.isHandled = true;
      return settings.handle(body as unknown as Json, delivery.ack);
    });
    this.error(async (error) => this.#logFault(error.original ?? error));
  }

  /** Resolves when the payloads that have arrived so far are handled. */
  async handled(): Promise<void> {
    await Promise.all(this.#inFlight);
  }

  /** Never rejects. */
  override processEvent(event: ReceiverEvent): Promise<void> {
    const task: Promise<void> = this.#process(event)
      .catch((error: unknown) => this.#logFault(error))
      .finally(() => this.#inFlight.delete(task));
    this.#inFlight.add(task);
    return task;
  }

  async #process(event: ReceiverEvent): Promise<void> {
    const ack = this.#ackOnce(event.ack);
    if (event.customProperties?.isReplay === true) {
      this.#settings.log.warn("duplicate request from Slack ignored");
      return ack();
    }
    const delivery: Delivery = { ack, isHandled: false };
    // Bolt would drop an event whose acknowledgement fails. The handler detects repeated events by itself.
    const isEvent = at(event.body, "event") !== undefined;
    const acknowledging = isEvent ? ack().catch((error: unknown) => this.#logFault(error)) : undefined;
    try {
      await super.processEvent({ ...event, ack, customProperties: { delivery } });
    } finally {
      // Bolt leaves a payload that it does not know unanswered, and Slack turns off the events of an app that often fails.
      await (delivery.isHandled || isEvent ? acknowledging : ack());
    }
  }

  #ackOnce(send: Ack): Ack {
    const startedAt = performance.now();
    let isAcknowledged = false;
    return async (response) => {
      if (isAcknowledged) return;
      isAcknowledged = true;
      await send(response);
      this.#settings.acknowledged(performance.now() - startedAt);
    };
  }

  #logFault(error: unknown): void {
    this.#settings.log.error("could not handle a payload from Slack", { error: error instanceof Error ? error : null });
  }
}
