// Carries one connection: the bot's sentences, and then the bytes between the terminal and the shell.

import type { WebSocket } from "ws";
import {
  type LastMessage,
  maxMessageBytes,
  pingEverySeconds,
  readBotMessage,
  type TerminalMessage,
  type TypedLine,
} from "../../core/shells/protocol.ts";
import type { Connection } from "./connect.ts";
import { readSize, say, type Terminal } from "./terminal.ts";

export interface RelayEnd {
  /** null if the connection ended without a last message. */
  readonly last: LastMessage | null;
  readonly wasOpen: boolean;
  readonly wasCodeShown?: boolean;
}

export interface RelayOptions extends TypedLine {
  readonly signal: AbortSignal;
  /** Gets the bot's sentences until the shell is open. */
  readonly onWaiting: (text: string) => void;
}

/** With the time between two pings, a silent bot is noticed within ten seconds. */
const maxMissedPings = 3;

export async function relay(connection: Connection, terminal: Terminal, options: RelayOptions): Promise<RelayEnd> {
  const { webSocket } = connection;
  const { promise: ended, resolve: end } = Promise.withResolvers<LastMessage | null>();
  const send = (message: TerminalMessage): void => webSocket.send(JSON.stringify(message));
  const resize = (): void => send({ type: "resize", size: readSize(terminal) });
  const hangUp = (): void => end(null);
  let wasCodeShown = false;
  let stopInput = null as (() => void) | null;

  const onText = (text: string): void => {
    const message = readBotMessage(text);
    if (message === null) return;

    if (message.type === "opened") {
      say(terminal, message.text);
      stopInput ??= forwardInput(terminal, webSocket);
    } else if (message.type === "code") {
      wasCodeShown = true;
      options.onWaiting(message.text);
    } else if (message.type !== "notice") end(message);
    else if (stopInput === null) options.onWaiting(message.text);
    else say(terminal, message.text);
  };

  webSocket.on("close", hangUp).on("message", (data: Buffer, isBinary) => {
    if (!isBinary) onText(data.toString());
    else if (stopInput !== null && !terminal.output.write(data)) webSocket.pause();
  });
  const resume = (): void => webSocket.resume();
  terminal.output.on("drain", resume);
  terminal.signals.on("SIGWINCH", resize);
  options.signal.addEventListener("abort", hangUp);
  const pings = keepAlive(connection, hangUp);

  try {
    if (options.signal.aborted) return { last: null, wasOpen: false };
    send({ type: "open", words: options.words, context: options.context, size: readSize(terminal) });
    webSocket.resume();
    return { last: await ended, wasOpen: stopInput !== null, wasCodeShown };
  } finally {
    clearInterval(pings);
    options.signal.removeEventListener("abort", hangUp);
    terminal.signals.off("SIGWINCH", resize);
    terminal.output.off("drain", resume);
    webSocket.removeAllListeners("message").terminate();
    stopInput?.();
  }
}

/** Returns the function that stops it and leaves raw mode. */
function forwardInput({ input }: Terminal, webSocket: WebSocket): () => void {
  let isStopped = false;
  const onSent = (): void => {
    if (!isStopped && webSocket.bufferedAmount === 0) input.resume();
  };
  const onData = (bytes: Buffer): void => {
    for (let at = 0; at < bytes.length; at += maxMessageBytes)
      webSocket.send(bytes.subarray(at, at + maxMessageBytes), onSent);
    if (webSocket.bufferedAmount > 0) input.pause();
  };

  input.setRawMode(true);
  input.on("data", onData).resume();

  return () => {
    isStopped = true;
    input.off("data", onData).pause();
    input.setRawMode(false);
  };
}

/** While the screen takes no output, the bot's pings are not read either. That is no silence. */
function keepAlive({ webSocket, socket }: Connection, onSilence: () => void): NodeJS.Timeout {
  let bytesRead = socket.bytesRead;
  let missed = 0;

  return setInterval(() => {
    missed = webSocket.isPaused || socket.bytesRead > bytesRead ? 0 : missed + 1;
    bytesRead = socket.bytesRead;

    if (missed > maxMissedPings) onSilence();
    else if (webSocket.bufferedAmount === 0) webSocket.ping();
  }, pingEverySeconds * 1_000);
}
