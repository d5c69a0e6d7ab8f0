// Opens and closes one Socket Mode connection to Slack, and reports when it ends or is about to.

import { type App, SocketModeReceiver } from "@slack/bolt";
import { withTimeout } from "../../core/async/timeout.ts";
import { mapAt } from "../../core/json/json.ts";
import { checkJsonLimits, tryJson } from "../../core/json/read-json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import { findProxyError, openDispatcher } from "../https/proxy.ts";
import { webOptions } from "./clients.ts";
import { failureText, isTokenFailure, toFailure } from "./failure.ts";
import { slackLogger } from "./logger.ts";

export interface SlackSocketSettings {
  readonly appToken: string;
  readonly apiUrl?: string;
  readonly clock: Clock;
  readonly log: Log;
}

type SocketModeClient = SocketModeReceiver["client"];

export interface SlackSocket {
  readonly client: SocketModeClient;
  /** The socket is gone. */
  readonly lost: Promise<void>;
  /** Resolves with the reason when Slack announces that it will close the socket. The socket works until then. */
  readonly leaving: Promise<string>;
  /** The app's socket count over all processes, this one included, from Slack's hello; null before that. */
  readonly appSockets: () => number | null;
}

export type OpenSocketResult =
  | { readonly kind: "open"; readonly line: SlackSocket }
  | { readonly kind: "later"; readonly afterMs: number | null }
  | { readonly kind: "end"; readonly code: string };

const helloMs = 10_000;

export async function openSlackSocket(settings: SlackSocketSettings, app: App | null): Promise<OpenSocketResult> {
  const { clock, log } = settings;
  const ended = new AbortController();
  // HTTP/1.1, so that the WebSocket has a connection of its own.
  const dispatcher = openDispatcher({ allowH2: false, connect: { signal: ended.signal } });
  let proxyError: string | undefined;
  // A WebSocket's error does not say why it failed.
  dispatcher.on("connectionError", (_origin, _targets, error) => {
    proxyError = findProxyError(error)?.message;
  });
  const receiver = new SocketModeReceiver({
    dispatcher,
    appToken: settings.appToken,
    logger: slackLogger(log),
    clientPingTimeout: pongWithinMs,
    autoReconnectEnabled: false,
    installerOptions: { clientOptions: { ...webOptions(settings), timeout: 5_000, retryConfig: { retries: 0 } } },
  });
  if (app !== null) receiver.init(app);
  const socket = watch(receiver.client, log);
  // The SDK destroys the connection to a silent peer only if it made the dispatcher itself.
  void socket.lost.then(() => ended.abort());
  let closeReason: string | null = null;
  void socket.leaving.then((reason) => {
    closeReason = reason;
  });
  const opening = receiver.start().then(
    (): OpenSocketResult => ({ kind: "open", line: socket }),
    (error: unknown): OpenSocketResult => {
      const failure = toFailure(error);
      const why = proxyError ?? (error === undefined ? (closeReason ?? "closed before hello") : failureText(failure));
      log.warn("Slack socket closed or refused", { why });
      if (failure.kind === "refused" && isTokenFailure(failure.code)) return { kind: "end", code: failure.code };
      return { kind: "later", afterMs: failure.kind === "rate-limited" ? Math.min(failure.afterMs, 60_000) : null };
    },
  );
  const opened = await withTimeout(clock, helloMs, opening, (): OpenSocketResult => ({ kind: "later", afterMs: null }));
  if (opened.kind !== "open") closeSlackSocket(socket, log);
  return opened;
}

/**
 * Hides Slack's disconnect notice from the SDK, which would close the socket at once. That would lose the payloads that
 * Slack still sends, and the acknowledgements of earlier ones.
 */
function watch(client: SocketModeClient, log: Log): SlackSocket {
  const lost = Promise.withResolvers<void>();
  const leaving = Promise.withResolvers<string>();
  client.on("disconnected", () => lost.resolve());
  client.once("connected", () => client.websocket && ignoreStalls(client.websocket));
  const sdkListeners = client.listeners("ws_message");
  client.removeAllListeners("ws_message");
  let appSockets: number | null = null;
  client.on("ws_message", (data: unknown, isBinary: unknown) => {
    const overLimit = typeof data === "string" ? checkJsonLimits(data) : null;
    if (overLimit !== null) return log.warn("a message of Slack was dropped", { problem: overLimit.problem });
    const notice = typeof data === "string" && mayBeNotice(data) ? parseSocketNotice(data) : null;
    if (notice?.kind === "goodbye") return leaving.resolve(notice.reason);
    if (notice?.kind === "hello") appSockets = notice.count;
    for (const listener of sdkListeners) listener.call(client, data, isBinary);
  });
  return { client, lost: lost.promise, leaving: leaving.promise, appSockets: () => appSockets };
}

type SocketNotice =
  { readonly kind: "hello"; readonly count: number | null } | { readonly kind: "goodbye"; readonly reason: string };

/** The SDK parses every message again, so only a possible `hello` or `disconnect` is parsed here. */
const mayBeNotice = (text: string): boolean =>
  text.length < 4_096 && (text.includes('"hello"') || text.includes('"disconnect"'));

/** docs.slack.dev/apis/events-api/using-socket-mode */
function parseSocketNotice(text: string): SocketNotice | null {
  const { type, reason, num_connections: count } = mapAt(tryJson(text));
  if (type === "hello") return { kind: "hello", count: typeof count === "number" ? count : null };
  if (type !== "disconnect") return null;
  return { kind: "goodbye", reason: typeof reason === "string" ? reason : "no reason" };
}

/** Closing resolves only when the peer closes too: nobody waits for it. */
export function closeSlackSocket(socket: SlackSocket, log: Log): void {
  socket.client.disconnect().catch((error: unknown) => {
    log.debug("closing a socket to Slack failed", { error: error instanceof Error ? error : null });
  });
}

/** Slack itself waits three seconds for an answer, so more would be lost on a dead socket. */
const pongWithinMs = 3_000;
/** The SDK pings, and compares the time of the last pong with its clock, three times within the timeout. */
const checkEveryMs = pongWithinMs / 3;
const lastPong = "lastPongReceivedTimestamp";

/**
 * Does not count a stall of this process toward the pong timeout. After a stall the SDK checks before it reads the
 * pongs that came meanwhile. It would close all sockets at once, and Slack repeats no command. It has no option for
 * this, so its private field is moved on by the time that its check came late.
 */
function ignoreStalls(sdkSocket: object): void {
  let pongAt: unknown = Reflect.get(sdkSocket, lastPong);
  let checkedAt = Date.now();
  Object.defineProperty(sdkSocket, lastPong, {
    set(at: unknown) {
      pongAt = at;
    },
    get() {
      const now = Date.now();
      const lateMs = Math.max(0, now - checkedAt - checkEveryMs);
      checkedAt = now;
      if (typeof pongAt === "number") pongAt = Math.min(now, pongAt + lateMs);
      return pongAt;
    },
  });
}
