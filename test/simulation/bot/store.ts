// Opens the product's SQLite store with its worker's loop in this thread, so that no statement takes real time.

import { hashRecord } from "../../../src/audit/chain.ts";
import type { RandomBytes } from "../../../src/core/ids.ts";
import type { Store } from "../../../src/core/ports/store.ts";
import { createDatabase } from "../../../src/store/dialect.ts";
import { migrate } from "../../../src/store/migrate.ts";
import { migrations } from "../../../src/store/migrations/index.ts";
import { serve } from "../../../src/store/serve.ts";
import { createStore, type StoreOptions } from "../../../src/store/store-on.ts";
import type { WorkerClient } from "../../../src/store/worker-client.ts";
import type { NumberedMessage, WorkerReply } from "../../../src/store/worker-messages.ts";
import { Writer } from "../../../src/store/writer.ts";
import { type BotProcess, never } from "./process.ts";

interface Options extends Required<Pick<StoreOptions, "committed">> {
  readonly directory: string;
  readonly random: RandomBytes;
}

export async function openStoreInThread(run: BotProcess, { directory, random, committed }: Options): Promise<Store> {
  const { clock } = run;
  const worker = workerInThread(run, directory);
  const sealer = { key: Buffer.alloc(32, 1), random, tagKey: () => Buffer.alloc(32, 2) };
  await migrate(worker, migrations, {
    now: clock.now(),
    requireFreeSpace: () => undefined,
    loadKeys: async () => sealer,
  });
  const database = createDatabase(async (statement) => {
    const [result] = await worker.send({ to: "reader", begin: false, end: "none", statements: [statement] });
    return result ?? { rows: [], changes: 0 };
  });
  const writer = new Writer(worker);
  const ends = { overwrite: () => writer.overwrite(), close: async () => undefined, formerKeys: () => [] };
  return createStore({ writer, database, sealer, exclusive: true, ...ends }, { clock, seal: hashRecord, committed });
}

function workerInThread({ dead, meter }: BotProcess, directory: string): WorkerClient {
  const replies: WorkerReply[] = [];
  let receive = (_: NumberedMessage | "close"): void => undefined;
  const port = {
    on(_: string, listener: typeof receive) {
      receive = listener;
    },
    postMessage: (reply: WorkerReply) => replies.push(reply),
    close: () => undefined,
  };
  const settings = { directory, minFreeBytes: 0, busyTimeoutMs: 0, shared: new SharedArrayBuffer(8), maxPages: null };
  serve(port as unknown as Parameters<typeof serve>[0], settings);
  dead.addEventListener("abort", () => receive("close"));
  const send: WorkerClient["send"] = async (message) => {
    if (dead.aborted) return never();
    meter.statements += message.statements.length;
    receive({ ...message, id: 0, epoch: 0 });
    const reply = replies.pop();
    if (reply?.kind !== "done") throw new Error(`the store failed: ${JSON.stringify(reply)}`);
    return reply.results;
  };
  return { epoch: 0, send } as WorkerClient;
}
