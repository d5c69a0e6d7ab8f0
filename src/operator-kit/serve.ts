// Serves an operator on a broker: consumes commands, answers queries and polls the runs in progress.

import { mapConcurrently } from "../core/async/map-concurrently.ts";
import type { Broker } from "../core/ports/broker.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Log } from "../core/ports/log.ts";
import { errorMessage } from "../core/text/error-message.ts";
import { oneLine } from "../core/text/one-line.ts";
import { acceptCommand } from "./accept.ts";
import { advance, needsWork, type ServeContext } from "./advance.ts";
import { type AnswerContext, answerQuery } from "./answer.ts";
import { checkNames, natsApiOf, operatorBucket } from "./manifest.ts";
import type { Operator } from "./operator.ts";
import { parseCommand, parseMessage, protocol } from "./protocol.ts";
import { openResourceStore } from "./resource-store.ts";

export interface Served {
  /** Resolves when the calls under way have ended and are recorded. */
  stop(): Promise<void>;
}

export interface ServeOnOptions {
  readonly name: string;
  readonly operators: readonly Operator[];
  readonly broker: Broker;
  readonly clock: Clock;
  readonly log: Pick<Log, "warn">;
}

const pollEveryMs = 10_000;
const reconnectMs = 1_000;
const limits = { maxMessages: 10_000, duplicateWindowMs: 120_000 };

/** Rejects if the broker can't be used at the start. After that it waits for the broker to return. */
export async function serveOn(options: ServeOnOptions): Promise<Served> {
  checkNames(options);
  const { name, broker, clock, log } = options;
  const { command, query } = natsApiOf(name, "*");
  const prepare = () => broker.makeBucket(operatorBucket(name)).then(() => broker.makeStream(command, limits));
  await prepare();
  const stopping = new AbortController();
  const { signal } = stopping;
  const warn = (message: string) => (error: unknown) => log.warn(message, { operator: name, says: formatError(error) });
  const steps = new Map<string, Promise<void>>();
  const types = new Map(
    options.operators.map((operator) => {
      const serving = { operator, clock, shelf: openResourceStore(broker, operatorBucket(name), operator.type) };
      return [operator.type, withMove(serving, { steps, signal, failed: warn("a run was not moved on") })];
    }),
  );

  async function handleCommand(text: string): Promise<void> {
    const read = parseCommand(text);
    const type = read?.operator === name ? types.get(read.type) : undefined;
    if (read === null || type === undefined) return log.warn("a command was not understood", { operator: name });
    // Record it before acknowledging, so that it is redelivered if the process dies here.
    const stored = await type.shelf.change(read, (before) => acceptCommand(before, read, clock.now()));
    if (stored !== null) void type.move(stored);
  }

  async function answer(text: string): Promise<string> {
    const read = parseMessage(text);
    const type = read?.operator === name ? types.get(String(read.type)) : undefined;
    const body =
      read === null || type === undefined
        ? { error: "it does not serve this type, or this version of the protocol" }
        : await answerQuery(read, type).catch((error: unknown) => ({ error: formatError(error) }));
    return JSON.stringify({ protocol, operator: name, type: read?.type ?? "", ...body });
  }

  async function pollRuns(): Promise<void> {
    for (const { shelf, move } of types.values())
      await mapConcurrently((await shelf.all(null)).filter(needsWork), 8, move);
  }

  async function repeat(message: string, everyMs: number, work: () => Promise<void>): Promise<void> {
    while (!signal.aborted) {
      await work().catch(warn(message));
      await clock.wait(everyMs, signal);
    }
  }

  const loops = [
    repeat("queries are not heard", reconnectMs, () => broker.respond(query.subject, answer, signal)),
    repeat("commands are not heard", reconnectMs, () =>
      prepare().then(() => broker.consume(command.stream, handleCommand, signal)),
    ),
    repeat("runs were not looked at", pollEveryMs, pollRuns),
  ];
  return {
    async stop() {
      stopping.abort();
      await Promise.all(loops);
      await Promise.all(steps.values());
    },
  };
}

interface Steps {
  /** The steps in progress in this process: at most one for each command. */
  readonly steps: Map<string, Promise<void>>;
  readonly signal: AbortSignal;
  readonly failed: (error: unknown) => void;
}

function withMove(context: ServeContext, { steps, signal, failed }: Steps): AnswerContext {
  const move: AnswerContext["move"] = async (stored) => {
    if (signal.aborted) return;
    const key = `${context.operator.type}.${stored.workspace}.${stored.name}.${stored.generation}`;
    const step = () =>
      advance(context, stored)
        .catch(failed)
        .finally(() => steps.delete(key));
    if (!steps.has(key)) steps.set(key, step());
    await steps.get(key);
  };
  return { ...context, move };
}

const formatError = (error: unknown): string => oneLine(errorMessage(error), 300);
