// Implements the calls of the Broker port on one NATS connection.
import { DiscardPolicy, JetStreamApiError, jetstream, RetentionPolicy } from "@nats-io/jetstream";
import { Kvm } from "@nats-io/kv";
import { nanos } from "@nats-io/transport-node";
import { type Broker, type BrokerAddress, BrokerFailure } from "../../core/ports/broker.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { connectTo, deadlineMs } from "./connect.ts";
import { consume, respond } from "./listen.ts";

export interface Session extends Broker {
  readonly ended: Promise<unknown>;
}

export async function openSession(address: BrokerAddress): Promise<Session> {
  const connection = await connectTo(address);
  const js = jetstream(connection, { timeout: deadlineMs });
  const buckets = new Kvm(js);
  const call = <T>(work: () => Promise<T>) => withTimeout(deadlineMs, work);
  return {
    ended: connection.closed(),
    close: () => connection.close(),
    makeStream: ({ stream, subject }, { maxMessages, duplicateWindowMs }) =>
      call(async () => {
        const { streams } = await js.jetstreamManager(false);
        if ((await streams.info(stream).catch(ignoreExpected(codes.noStream))) !== null) return;
        await streams.add({
          name: stream,
          subjects: [subject],
          retention: RetentionPolicy.Workqueue,
          max_msgs: maxMessages,
          discard: DiscardPolicy.New,
          duplicate_window: nanos(duplicateWindowMs),
        });
      }),
    publish: ({ stream, subject }, id, text) =>
      call(async () => {
        const ack = await js.publish(subject, text, { msgID: id, expect: { streamName: stream }, retries: 1 });
        return ack.duplicate ? "duplicate" : "stored";
      }),
    consume: (stream, take, signal) => consume({ connection, js, signal }, stream, take).catch(rethrow),
    respond: (subject, answer, signal) => respond({ connection, js, signal }, subject, answer).catch(rethrow),
    request: (subject, text) =>
      connection.request(subject, text, { timeout: deadlineMs }).then((reply) => reply.string(), rethrow),
    // Reads go to the leader, because a replica may be behind.
    makeBucket: (bucket) => call(async () => void (await buckets.create(bucket, { history: 1, allow_direct: false }))),
    get: (bucket, key) =>
      call(async () => {
        const entry = await (await buckets.open(bucket)).get(key).catch(ignoreExpected(codes.noStream));
        return entry === null ? null : { text: entry.string(), revision: entry.revision };
      }),
    set: (bucket, key, { text, revision }) =>
      call(async () => {
        const put = (await buckets.open(bucket)).put(key, text, { previousSeq: revision });
        return (await put.catch(ignoreExpected(codes.wrongRevision, codes.wrongRevisionInFlight))) !== null;
      }),
    values: (bucket, prefix) =>
      call(async () => {
        const found = new Map<string, string>();
        let remaining = 0;
        for await (const entry of await (await buckets.open(bucket)).history({ key: `${prefix}.>` })) {
          if (entry.operation === "PUT") found.set(entry.key, entry.string());
          else found.delete(entry.key);
          remaining = entry.delta ?? 0;
        }
        // The client ends the list silently when it loses the connection.
        if (remaining > 0 || connection.isClosed()) throw new BrokerFailure("unanswered", "the list was cut off");
        return [...found.values()];
      }),
  };
}

function ignoreExpected(...expected: readonly number[]): (error: unknown) => null {
  return (error) => (hasCode(error, ...expected) ? null : rethrow(error));
}

function rethrow(error: unknown): never {
  throw toBrokerFailure(error);
}

/** From nats-server's server/errors.json. */
const codes = { noStream: 10059, wrongRevision: 10071, wrongRevisionInFlight: 10164 } as const;

/** The cluster has no leader, or is still storing the same message: it may yet be stored. */
const uncertainCodes: readonly number[] = [10008, 10158];

const hasCode = (error: unknown, ...candidates: readonly number[]): boolean =>
  error instanceof JetStreamApiError && candidates.includes(error.code);

function toBrokerFailure(error: unknown): BrokerFailure {
  if (error instanceof BrokerFailure) return error;
  const message = errorMessage(error);
  if (/permissions violation/i.test(message))
    return new BrokerFailure("refused", `the user lacks a permission (${message})`);
  if (/maximum (messages|bytes) exceeded/.test(message)) return new BrokerFailure("refused", "the stream is full");
  if (/max_payload/.test(message)) return new BrokerFailure("refused", "the message is too large");
  // The client reports this for every subject that no stream accepts.
  if (/jetstream is not enabled/i.test(message))
    return new BrokerFailure("refused", "no stream takes the subject, or JetStream is off");
  if (/no responders/i.test(message)) return new BrokerFailure("nobody-listens", "nobody listens on its subject");
  if (error instanceof JetStreamApiError && !hasCode(error, ...uncertainCodes))
    return new BrokerFailure("refused", message);
  return new BrokerFailure("unanswered", `no answer (${message})`);
}

/** Runs `work` with a timeout, also for calls on which the client would wait forever. */
async function withTimeout<T>(ms: number, work: () => Promise<T>): Promise<T> {
  const timeout = Promise.withResolvers<never>();
  const timer = setTimeout(() => timeout.reject(new BrokerFailure("unanswered", "no answer (timeout)")), ms);
  try {
    return await Promise.race([work(), timeout.promise]);
  } catch (error) {
    throw toBrokerFailure(error);
  } finally {
    clearTimeout(timer);
  }
}
