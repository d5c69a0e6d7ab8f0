// The interface of a fake outside system, which answers HTTP calls in the demo and in tests.
import type { Broker } from "../../../src/core/ports/broker.ts";

export interface FakeSystemCall {
  readonly method: string;
  /** Decoded. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: unknown;
  /** The time of the call. Default: the machine's. */
  readonly nowMs?: number;
  /**
   * When the sample cluster's checkout was broken; `untilMs` is null if it still is. Absent without a sample cluster.
   */
  readonly trouble?: {
    readonly fromMs: number;
    readonly untilMs: number | null;
    /** How much of the sample gallery's traffic goes to its new version. */
    readonly galleryPercent?: number;
    /** How many workers of the sample query cluster are ready. */
    readonly queryWorkers?: number;
  };
}

export interface FakeSystemAnswer {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Sent unchanged, instead of `body`. */
  readonly text?: string;
  /** A file, instead of `body`. */
  readonly bytes?: Uint8Array;
}

export interface FakeSystem<Settings = undefined> {
  /** The server that hosts the fake handles TLS and the credential. */
  readonly answer: (call: FakeSystemCall) => FakeSystemAnswer;
  /** Settings that match the fake's data. */
  readonly settings: Settings;
}

/** An in-memory broker, with the fake services that run on it. */
export interface FakeNats {
  readonly broker: Broker;
  stop(): Promise<void>;
}
