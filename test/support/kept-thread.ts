// The worker of the test thread pool, which runs one store or listener after another.
import { once } from "node:events";
import { type MessagePort, parentPort } from "node:worker_threads";
import type { ListenerOptions } from "../../src/app/operations/messages.ts";
import type { WorkerSettings } from "../../src/store/worker-messages.ts";

export type Begin =
  | { readonly begin: "store"; readonly orders: WorkerSettings }
  | { readonly begin: "listener"; readonly orders: ListenerOptions };

const port = parentPort as MessagePort;

/** Whether all was closed in order. What a store that could not open still holds goes with the thread only. */
async function store(orders: WorkerSettings): Promise<boolean> {
  const { serve } = await import("../../src/store/serve.ts");
  const closed = Promise.withResolvers<boolean>();
  const close = (): void => closed.resolve(port.listenerCount("message") > 0);
  serve({ on: port.on.bind(port), postMessage: port.postMessage.bind(port), close }, orders);
  return closed.promise;
}

async function listener(orders: ListenerOptions): Promise<boolean> {
  const { onMainLoopAnswer, serve } = await import("../../src/app/operations/serve.ts");
  const server = serve(orders);
  await new Promise<void>((ended) =>
    port.on("message", (message) => (message === "end" ? ended() : onMainLoopAnswer(message))),
  );
  await new Promise((closed) => server.close(closed).closeAllConnections());
  return true;
}

for (;;) {
  const [next] = (await once(port, "message")) as [Begin];
  const isClean = await (next.begin === "store" ? store(next.orders) : listener(next.orders));
  if (!isClean) break;
  port.removeAllListeners("message");
  port.postMessage("free");
}
port.close();
