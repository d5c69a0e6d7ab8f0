// What the stream of a command needs from the protocol that carries it.

import type { Duplex } from "node:stream";
import type { StreamName } from "../../../core/records/output.ts";

export interface TransportEvents {
  /** The bytes are freed when the call returns. */
  onData(channel: StreamName | "status", data: Buffer): void;
  /** No data follows. It may be called again. */
  onEnd(): void;
}

interface Transport {
  ping(): void;
  /** Sends the whole standard input, and closes it. */
  sendInput(text: string): void;
}

export type OpenTransport<T = Transport> = (socket: Duplex, events: TransportEvents) => T;
