// Turns authenticated connections into sessions, and ends them when the bot stops. It is loaded with the first one.

import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { WebSocketServer } from "ws";
import { withTimeout } from "../../core/async/timeout.ts";
import type { Bearer } from "../../core/ports/agents.ts";
import { maxMessageBytes, shellProtocol } from "../../core/shells/protocol.ts";
import type { ServeContext } from "../../dispatch/feature.ts";
import { makeAdmit } from "../agents/admit.ts";
import { Connection } from "./connection.ts";
import { endings } from "./endings.ts";
import { ShellPoll } from "./poll.ts";
import { runSession } from "./run.ts";
import { Session, type ShellService } from "./session.ts";

export interface Upgrade {
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  readonly head: Buffer;
}

export interface ShellServer {
  accept(upgrade: Upgrade, bearer: Bearer): void;
  /** Gives the terminals and the recordings a few seconds. */
  stop(): Promise<void>;
}

const stopWithinMs = 3_000;

export function openShellServer({ handling, accountOf }: ServeContext): ShellServer {
  const { deps } = handling;
  const stopping = new AbortController();
  const sessions = new Map<Session, Promise<unknown>>();
  const service: ShellService = {
    commandDeps: handling,
    admit: makeAdmit(deps, accountOf),
    accountOf,
    poll: new ShellPoll(deps, stopping.signal),
  };
  const webSockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    // Answers would pile up for a terminal that pings and reads nothing.
    autoPong: false,
    maxPayload: maxMessageBytes,
    handleProtocols: () => shellProtocol,
  });

  return {
    accept({ request, socket, head }, bearer) {
      webSockets.handleUpgrade(request, socket, head, (webSocket) => {
        const connection = new Connection(webSocket, request.socket);
        const session = new Session(service, connection, bearer);
        const finished = Promise.all([runSession(session), connection.closed]).finally(() => sessions.delete(session));
        sessions.set(session, finished);
      });
    },
    async stop() {
      for (const session of sessions.keys()) session.end(endings.stopping);
      stopping.abort();
      await withTimeout(deps.clock, stopWithinMs, Promise.all(sessions.values()), () => undefined);
    },
  };
}
