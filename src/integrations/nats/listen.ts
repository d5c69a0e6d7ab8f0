// Receives an operator's input from NATS: commands from a stream, and queries on a subject.
import { AckPolicy, type JetStreamClient } from "@nats-io/jetstream";
import { type NatsConnection, nanos } from "@nats-io/transport-node";

interface ListenContext {
  readonly connection: NatsConnection;
  readonly js: JetStreamClient;
  readonly signal: AbortSignal;
}

/** The name of the consumer and of the queue group, which all replicas of an operator share. */
const consumerName = "kit";

export async function consume(
  { connection, js, signal }: ListenContext,
  stream: string,
  handle: (text: string) => Promise<void>,
): Promise<void> {
  const { consumers } = await js.jetstreamManager(false);
  // Allowing only one unacknowledged message keeps the order, even among replicas.
  const config = {
    durable_name: consumerName,
    ack_policy: AckPolicy.Explicit,
    max_ack_pending: 1,
    ack_wait: nanos(10_000),
  };
  await consumers.add(stream, config);
  const messages = await (await js.consumers.get(stream, consumerName)).consume({ abort_on_missing_resource: true });
  await untilEnded(signal, {
    end: () => messages.stop(),
    async work() {
      for await (const message of messages) {
        const isHandled = await handle(message.string()).then(
          () => true,
          () => false,
        );
        if (connection.isClosed()) return;
        if (isHandled) message.ack();
        else message.nak(500);
      }
    },
  });
}

export async function respond(
  { connection, signal }: ListenContext,
  subject: string,
  answer: (text: string) => Promise<string>,
): Promise<void> {
  const requests = connection.subscribe(subject, { queue: consumerName });
  await untilEnded(signal, {
    end: () => requests.unsubscribe(),
    async work() {
      // Answer concurrently, so that a slow answer delays no other. If one fails, the requester times out.
      for await (const request of requests)
        void answer(request.string())
          .then((text) => request.respond(text))
          .catch(() => undefined);
    },
  });
}

async function untilEnded(signal: AbortSignal, { work, end }: { work(): Promise<void>; end(): void }): Promise<void> {
  if (signal.aborted) return end();
  signal.addEventListener("abort", end, { once: true });
  await work().finally(() => signal.removeEventListener("abort", end));
}
