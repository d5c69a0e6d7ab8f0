// Runs a shell from the first connection to its exit code. While it waits, it connects again after a lost connection.

import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { ActionableError } from "../agent/bot-client.ts";
import { connect, Unreachable } from "./connect.ts";
import { shellExitCodes } from "./exit-codes.ts";
import type { ShellCommand } from "./index.ts";
import { type RelayEnd, relay } from "./relay.ts";
import { resetScreen, say, type Terminal } from "./terminal.ts";

const stopSignals = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;
const retryMs = 2_000;
/** About five minutes. */
const maxRetries = 150;

export async function runShell(command: ShellCommand, terminal: Terminal): Promise<number> {
  if (terminal.input.isTTY !== true) {
    say(terminal, "A shell needs a terminal, and standard input is none. To run one command, leave out -it.");
    return shellExitCodes.notOpened;
  }

  const stop = new AbortController();
  const listeners = stopSignals.map((name) => ({ name, listener: () => stop.abort(128 + constants.signals[name]) }));
  for (const { name, listener } of listeners) terminal.signals.on(name, listener);
  // These listeners stay, because a terminal that is gone also fails the last writes.
  for (const stream of [terminal.input, terminal.output, terminal.errors])
    stream.on("error", () => stop.abort(shellExitCodes.cut));
  // Lines that are typed during the wait may be meant for this machine, so they are read and dropped.
  terminal.input.once("end", () => stop.abort(shellExitCodes.cut)).resume();

  try {
    return report(terminal, await relayUntilEnd(command, terminal, stop.signal), stop.signal);
  } catch (error) {
    if (!(error instanceof ActionableError)) throw error;
    if (stop.signal.aborted) return report(terminal, { last: null, wasOpen: false }, stop.signal);

    say(terminal, error.message);
    return shellExitCodes.notOpened;
  } finally {
    terminal.input.pause();
    for (const { name, listener } of listeners) terminal.signals.off(name, listener);
  }
}

/** A shell that was open is never opened again. */
async function relayUntilEnd(command: ShellCommand, terminal: Terminal, signal: AbortSignal): Promise<RelayEnd> {
  const { words, context, credentials, env } = command;
  let retriesLeft = 0;
  const onWaiting = (text: string): void => {
    retriesLeft = maxRetries;
    say(terminal, text);
  };

  for (; ; retriesLeft -= 1) {
    const connection = await connect(credentials, { env, signal }).catch((error: unknown) => {
      if (error instanceof Unreachable && retriesLeft > 0) return null;
      throw error;
    });

    if (connection !== null) {
      const end = await relay(connection, terminal, { words, context, signal, onWaiting });
      const mayRetry = !end.wasOpen && (end.last === null || end.last.type === "retry");
      if (!mayRetry || retriesLeft <= 0 || signal.aborted) return end;
      say(terminal, `${describe(end)} Connecting again…`);
    }

    await sleep(retryMs, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return { last: null, wasOpen: false };
  }
}

function report(terminal: Terminal, end: RelayEnd, stop: AbortSignal): number {
  const { last, wasOpen } = end;
  // A code that does not fit a byte must not become 0.
  if (last?.type === "exited") return last.exitCode === (last.exitCode & 0xff) ? last.exitCode : 1;

  if (wasOpen) resetScreen(terminal);
  if (stop.aborted) {
    say(terminal, wasOpen ? "Disconnected from the shell." : "Stopped waiting. A request for access stays as it is.");
    return Number(stop.reason);
  }

  say(terminal, describe(end));
  const isCut = last === null ? wasOpen : last.type === "cut";
  return isCut ? shellExitCodes.cut : shellExitCodes.notOpened;
}

function describe({ last, wasOpen, wasCodeShown }: RelayEnd): string {
  if (last !== null && "text" in last) return last.text;

  // The bot may have died between sending the command and saying so.
  const doubt = wasCodeShown && !wasOpen ? " If you typed the code, the command may have run." : "";
  return `The connection to the bot was lost.${doubt}`;
}
