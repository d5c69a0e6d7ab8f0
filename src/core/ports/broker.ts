// The port to a message broker with streams and buckets, such as NATS JetStream.
// Every call has a deadline, and fails with a BrokerFailure.

/** A broker's address and credentials. */
export interface BrokerAddress {
  /** `tls://HOST:PORT`, or `nats://HOST:PORT` in a private network. */
  readonly url: string;
  /** A token; with `user`, that user's password. It is taken out of replies and failures. */
  readonly token?: string;
  readonly user?: string;
  /** Certificates (PEM) to trust in place of the usual ones. */
  readonly ca?: string;
  readonly privateAddresses: boolean;
}

/** Connects to nothing before the first call. */
export type OpenBroker = (address: BrokerAddress) => Broker;

/** After `unanswered` the call may have taken effect. After the other kinds it has not. */
export type FailureKind = "unreachable" | "refused" | "nobody-listens" | "unanswered";

/** The message completes "it can't be asked: …", and holds no secret. */
export class BrokerFailure extends Error {
  override readonly name = "BrokerFailure";
  readonly kind: FailureKind;

  constructor(kind: FailureKind, why: string) {
    super(why);
    this.kind = kind;
  }
}

export interface Entry {
  readonly text: string;
  readonly revision: number;
}

export interface StreamLimits {
  /** A full stream refuses new messages. It never drops old ones for them. */
  readonly maxMessages: number;
  readonly duplicateWindowMs: number;
}

interface Route {
  readonly stream: string;
  readonly subject: string;
}

export interface Broker {
  /** Creates a work queue, unless it exists. The subject may contain `*`. */
  makeStream(route: Route, limits: StreamLimits): Promise<void>;
  /**
   * Resolves when the message is stored, not when it is handled. Within the duplicate window, a second message with
   * this id is dropped.
   */
  publish(route: Route, id: string, text: string): Promise<"stored" | "duplicate">;
  /**
   * Delivers messages one at a time, in order, at least once. If `take` rejects, the message is redelivered. Ends with
   * the signal or the connection.
   */
  consume(stream: string, take: (text: string) => Promise<void>, signal: AbortSignal): Promise<void>;
  request(subject: string, text: string): Promise<string>;
  /** If several responders share a subject, one of them gets each request. Ends with the signal or the connection. */
  respond(subject: string, answer: (text: string) => Promise<string>, signal: AbortSignal): Promise<void>;
  /** Creates the bucket, unless it exists. */
  makeBucket(bucket: string): Promise<void>;
  /** Returns null if the key or the bucket does not exist. */
  get(bucket: string, key: string): Promise<Entry | null>;
  /** Compare-and-set: false where the key is not at `after.revision`. 0 is the revision of a key that was never written. */
  set(bucket: string, key: string, after: Entry): Promise<boolean>;
  /** Returns the values of all keys that begin with `prefix` and a dot, never a partial list. */
  values(bucket: string, prefix: string): Promise<readonly string[]>;
  /** Waits for calls in progress. A later call still works, and leaves no connection open. */
  close(): Promise<void>;
}
