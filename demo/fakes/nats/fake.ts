// An in-memory fake of the Broker port, for the demo and the tests.
// test/contracts/broker.ts checks that it behaves like NATS.
import { type Broker, BrokerFailure, type Entry, type StreamLimits } from "../../../src/core/ports/broker.ts";
import type { Clock } from "../../../src/core/ports/clock.ts";

interface Stream extends StreamLimits {
  readonly subject: string;
  readonly waiting: string[];
  /** When each id was stored. */
  readonly ids: Map<string, number>;
  isTaking: boolean;
}

/** NATS's default `max_payload`. */
const maxPayloadBytes = 1_048_576;

export function brokerInMemory(clock: Clock): Broker {
  const streams = new Map<string, Stream>();
  const buckets = new Map<string, Map<string, Entry>>();
  const responders = new Set<{ readonly subject: string; readonly answer: (text: string) => Promise<string> }>();
  const news = new EventTarget();
  let revision = 0;
  return {
    async makeStream({ stream, subject }, limits) {
      if (!streams.has(stream))
        streams.set(stream, { ...limits, subject, waiting: [], ids: new Map(), isTaking: false });
    },
    async publish({ stream: name, subject }, id, text) {
      const stream = streams.get(name);
      mustFit(text);
      if (stream === undefined || !matches(stream.subject, subject)) throw noStream();
      if (clock.now() - (stream.ids.get(id) ?? -Infinity) < stream.duplicateWindowMs) return "duplicate";
      if (stream.waiting.length >= stream.maxMessages) throw new BrokerFailure("refused", "the stream is full");
      stream.ids.set(id, clock.now());
      stream.waiting.push(text);
      news.dispatchEvent(new Event(name));
      return "stored";
    },
    async consume(name, take, signal) {
      const stream = streams.get(name);
      if (stream === undefined) throw new BrokerFailure("refused", "stream not found");
      while (!signal.aborted) {
        const [first] = stream.waiting;
        if (first === undefined || stream.isTaking) {
          await next(signal, news, name);
          continue;
        }
        stream.isTaking = true;
        await take(first).then(
          () => stream.waiting.shift(),
          () => clock.wait(500, signal),
        );
        stream.isTaking = false;
        news.dispatchEvent(new Event(name));
      }
    },
    async request(subject, text) {
      mustFit(text);
      const responder = [...responders].find((one) => matches(one.subject, subject));
      if (responder === undefined) throw new BrokerFailure("nobody-listens", "nobody listens on its subject");
      const reply = await responder.answer(text).catch(() => null);
      if (reply === null || Buffer.byteLength(reply) > maxPayloadBytes)
        throw new BrokerFailure("unanswered", "no answer (timeout)");
      return reply;
    },
    async respond(subject, answer, signal) {
      const responder = { subject, answer };
      responders.add(responder);
      if (!signal.aborted) await next(signal, signal, "abort");
      responders.delete(responder);
    },
    async makeBucket(bucket) {
      if (!buckets.has(bucket)) buckets.set(bucket, new Map());
    },
    get: async (bucket, key) => buckets.get(bucket)?.get(key) ?? null,
    async set(name, key, after) {
      const bucket = buckets.get(name);
      mustFit(after.text);
      if (bucket === undefined) throw noStream();
      if ((bucket.get(key)?.revision ?? 0) !== after.revision) return false;
      revision += 1;
      bucket.set(key, { text: after.text, revision });
      return true;
    },
    async values(name, prefix) {
      const bucket = buckets.get(name);
      if (bucket === undefined) throw new BrokerFailure("refused", "stream not found");
      return [...bucket].flatMap(([key, { text }]) => (key.startsWith(`${prefix}.`) ? [text] : []));
    },
    close: async () => undefined,
  };
}

const noStream = () => new BrokerFailure("refused", "no stream takes the subject, or JetStream is off");

function mustFit(text: string): void {
  if (Buffer.byteLength(text) > maxPayloadBytes) throw new BrokerFailure("refused", "the message is too large");
}

function matches(pattern: string, subject: string): boolean {
  const [wanted, given] = [pattern.split("."), subject.split(".")];
  return wanted.length === given.length && wanted.every((token, index) => token === "*" || token === given[index]);
}

/** The next such event, or the signal. */
function next(signal: AbortSignal, target: EventTarget, event: string): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      target.removeEventListener(event, done);
      signal.removeEventListener("abort", done);
      resolve();
    };
    target.addEventListener(event, done);
    signal.addEventListener("abort", done);
  });
}
