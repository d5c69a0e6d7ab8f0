// The bot's end of a terminal's WebSocket: its messages, its pings, and back-pressure in both directions.

import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import { free, withoutPool } from "../../core/free-buffer.ts";
import type { TerminalSize } from "../../core/ports/pod-terminal.ts";
import {
  type BotMessage,
  type LastMessage,
  maxMessageBytes,
  pingEverySeconds,
  readTerminalMessage,
  type TypedLine,
} from "../../core/shells/protocol.ts";

const maxBufferedBytes = 128 * 1_024;
const maxSilentSeconds = 30;
const maxSecondsToFirstMessage = 10;

export class Connection {
  /** The terminal's line, or null if it has gone before it sent one. */
  readonly line: Promise<TypedLine | null>;
  readonly closed: Promise<void>;
  size: TerminalSize = { columns: 80, rows: 24 };
  /** Input is dropped until this is set. */
  onInput: ((bytes: Buffer) => void) | null = null;
  onResize: (() => void) | null = null;

  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  readonly #line = Promise.withResolvers<TypedLine | null>();
  #hasLine = false;
  #drain: PromiseWithResolvers<void> | null = null;
  #seconds = 0;
  #heard = { bytes: 0, atSecond: 0 };

  constructor(webSocket: WebSocket, socket: Socket) {
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.closed = new Promise((resolve) => webSocket.once("close", () => resolve()));
    this.line = Promise.race([this.#line.promise, this.closed.then(() => null)]);

    webSocket.on("error", () => webSocket.terminate());
    webSocket.on("message", (data: Buffer, isBinary) =>
      isBinary ? this.onInput?.(data) : this.#take(data.toString()),
    );
  }

  send(message: BotMessage): void {
    this.#webSocket.send(JSON.stringify(message));
  }

  /** Copies the bytes. After `false`, wait for `drained`. */
  write(bytes: Uint8Array): boolean {
    for (let at = 0; at < bytes.length; at += maxMessageBytes) {
      const copy = withoutPool(() => Buffer.from(bytes.subarray(at, at + maxMessageBytes)));
      this.#webSocket.send(copy, () => this.#onSent(copy));
    }
    return this.#webSocket.bufferedAmount < maxBufferedBytes;
  }

  drained(): Promise<void> {
    this.#drain ??= Promise.withResolvers();
    return this.#drain.promise;
  }

  pauseUntil(drained: Promise<void>): void {
    this.#webSocket.pause();
    void drained.then(() => this.#webSocket.resume());
  }

  /** Call it once a second. It drops a terminal that is silent, unless the bot itself has stopped reading. */
  keepAlive(): void {
    const webSocket = this.#webSocket;
    this.#seconds += 1;
    if (webSocket.isPaused || this.#socket.bytesRead > this.#heard.bytes)
      this.#heard = { bytes: this.#socket.bytesRead, atSecond: this.#seconds };

    const isSilent = this.#seconds - this.#heard.atSecond > maxSilentSeconds;
    if (isSilent || (!this.#hasLine && this.#seconds > maxSecondsToFirstMessage)) webSocket.terminate();
    else if (this.#seconds % pingEverySeconds === 0 && webSocket.bufferedAmount === 0) webSocket.ping();
  }

  /** Takes no more input from here on. A terminal that reads nothing is dropped by `ws` after 30 seconds. */
  close(last: LastMessage): void {
    this.onInput = null;
    this.onResize = null;
    this.send(last);
    this.#webSocket.resume();
    this.#webSocket.close(1000);
  }

  #take(text: string): void {
    const message = readTerminalMessage(text);
    if (message === null || (message.type === "open") === this.#hasLine) {
      this.#webSocket.terminate();
      return;
    }

    this.size = message.size;
    this.#hasLine = true;
    if (message.type === "open") this.#line.resolve(message);
    else this.onResize?.();
  }

  #onSent(copy: Buffer): void {
    free(copy);
    if (this.#drain === null || this.#webSocket.bufferedAmount > maxBufferedBytes / 2) return;

    this.#drain.resolve();
    this.#drain = null;
  }
}
