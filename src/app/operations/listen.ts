// Starts the health and metrics listener in its own thread, so that `/healthz` answers even if the main loop hangs.
import { Worker } from "node:worker_threads";
import type { WebResponse } from "../../core/http/route.ts";
import type { Log } from "../../core/ports/log.ts";
import { startHeartbeat } from "./heartbeat.ts";
import type { FromListener, ListenerOptions, ToListener } from "./messages.ts";

/** Handlers by path. The query is the text after the `?`. A thrown error is logged and answered with 500. */
export type PathHandlers = Readonly<Record<string, (query: URLSearchParams) => Promise<WebResponse> | WebResponse>>;

export interface OperationsListener {
  /** null if the port was in use. */
  readonly port: number | null;
  /** Safe to call twice. */
  close(): Promise<void>;
}

export interface ListenOptions {
  readonly host: string;
  readonly port: number;
  readonly answers: PathHandlers;
  readonly log: Log;
  /** Where Node keeps compiled modules. The thread gets nothing else from the environment. */
  readonly compileCache?: string | undefined;
  /** Default: ten seconds, longer than any pause for garbage collection or on a busy machine. */
  readonly hungAfterMs?: number;
  /** Default: three seconds. */
  readonly answerWithinMs?: number;
}

/** Resolves when it listens or has failed to. After a failure the bot runs without it, and logs that. */
export async function listenForOperations(options: ListenOptions): Promise<OperationsListener> {
  const { host, port, answers, log, compileCache, hungAfterMs = 10_000, answerWithinMs = 3_000 } = options;
  const heartbeat = startHeartbeat();
  const paths = Object.keys(answers);
  const settings: ListenerOptions = { host, port, beat: heartbeat.memory, hungAfterMs, answerWithinMs, paths };
  const file = import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js";
  const worker = new Worker(new URL(file, import.meta.url), {
    workerData: settings,
    resourceLimits: { maxOldGenerationSizeMb: 64, maxYoungGenerationSizeMb: 8 },
    env: compileCache === undefined ? {} : { NODE_COMPILE_CACHE: compileCache },
  });
  worker.unref();
  const started = Promise.withResolvers<number | null>();
  let isClosing = false;
  const reply = (id: number, response: WebResponse): void => worker.postMessage({ id, response } satisfies ToListener);
  worker.on("message", (message: FromListener) => {
    switch (message.kind) {
      case "listening":
        return started.resolve(message.port);
      case "not-listening":
        log.warn("health checks and metrics are off: can't listen on their port", { host, port, why: message.why });
        return started.resolve(null);
      case "ask":
        return void answerRequest(answers, message, log).then((response) => reply(message.id, response));
    }
  });
  worker.on("error", (error: Error) => log.error("health check thread crashed", { error }));
  worker.on("exit", () => {
    started.resolve(null);
    // The supervisor then gets no answer and restarts the process, which is better than a false answer.
    if (!isClosing) log.error("health checks stopped");
  });
  return {
    port: await started.promise,
    async close() {
      isClosing = true;
      heartbeat.stop();
      await worker.terminate();
    },
  };
}

async function answerRequest(
  answers: PathHandlers,
  { path, query }: { readonly path: string; readonly query: string },
  log: Log,
): Promise<WebResponse> {
  try {
    const answer = answers[path];
    if (answer !== undefined) return await answer(new URLSearchParams(query));
  } catch (error) {
    log.error("operations page failed", { path, error: error instanceof Error ? error : undefined });
  }
  return { status: 500, headers: { "content-type": "text/plain" }, body: "internal error: see the bot's log\n" };
}
