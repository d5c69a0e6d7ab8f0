// Benchmarks a vote and `approvals` on a large store against a new one.
// The large store has 100,000 finished requests, 10,000 pending ones and 1,000 grants.
import { join } from "node:path";
import { makeDispatch } from "../src/app/dispatch.ts";
import type { Store } from "../src/core/ports/store.ts";
import { reached } from "../test/postgres/fresh.ts";
import { startServer } from "../test/postgres/server.ts";
import type { BenchOptions } from "./benchmark.ts";
import { timeDecidingVote } from "./decide.ts";
import { atMost, type Figure } from "./figure.ts";
import { activeGrant } from "./sample-grant.ts";
import { ended, endedEvent, pending } from "./sample-request.ts";
import { median, medianRatio } from "./statistics.ts";
import { accountOf, type BenchDispatch, openBenchDispatch, storeOptions } from "./support/dispatch.ts";
import { inTemporaryDirectory } from "./temporary.ts";

/** The rows that `approvals` shows at most: a store that has just begun has as many to show. */
const shown = 100;
const atOnce = 500;

/** Rows go to PostgreSQL one answer after another: a fifth of the history is what a few minutes take. */
const sizes = {
  embedded: { ended: 100_000, waiting: 10_000, grants: 1_000 },
  postgres: { ended: 20_000, waiting: 10_000, grants: 1_000 },
  quick: { ended: 5_000, waiting: 1_000, grants: 200 },
};

interface Size {
  readonly ended: number;
  readonly waiting: number;
  readonly grants: number;
}

export async function measure(pace: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory(async (directory) => [
    ...(await compared("embedded", pace, (name) => openBenchDispatch(join(directory, name)))),
    ...(await onPostgres(directory, pace)),
  ]);
}

async function onPostgres(directory: string, pace: BenchOptions): Promise<readonly Figure[]> {
  const servers = await Promise.all([startServer(process.env), startServer(process.env)]);
  try {
    return await compared("postgres", pace, async (name) => {
      const database = await reached(servers[name === "empty" ? 0 : 1].url);
      const store = await database.open({ ...storeOptions(), directory: join(directory, `keys-${name}`) });
      return openBenchDispatch(join(directory, `on-${name}`), { store });
    });
  } finally {
    for (const server of servers) await server.stop();
  }
}

async function compared(
  on: "embedded" | "postgres",
  { quick }: BenchOptions,
  open: (name: "empty" | "full") => Promise<BenchDispatch>,
): Promise<readonly Figure[]> {
  const size = quick ? sizes.quick : sizes[on];
  const benchDispatchs = { empty: await open("empty"), full: await open("full") };
  await fill(benchDispatchs.empty.store, { ended: 0, waiting: shown, grants: 0 });
  const startedAt = performance.now();
  await fill(benchDispatchs.full.store, size);
  const filledMs = performance.now() - startedAt;
  const took = { vote: times(), approvals: times() };
  for (let index = 0; index < (quick ? 60 : 200); index += 1) {
    for (const which of ["empty", "full"] as const) {
      took.vote[which].push(await timeDecidingVote(benchDispatchs[which], 200_000 + index));
      took.approvals[which].push(await askApprovals(benchDispatchs[which], index));
    }
  }
  for (const benchDispatch of Object.values(benchDispatchs)) await benchDispatch.close();
  return [
    { name: `growth.${on}.filled-in`, value: filledMs / 1_000, unit: "s" },
    ...figuresOf(`growth.${on}.vote`, took.vote),
    ...figuresOf(`growth.${on}.approvals`, took.approvals),
  ];
}

const times = () => ({ empty: [] as number[], full: [] as number[] });

function figuresOf(name: string, { empty, full }: ReturnType<typeof times>): readonly Figure[] {
  return [
    { name: `${name}.empty`, value: median(empty), unit: "ms" },
    { name: `${name}.full`, value: median(full), unit: "ms" },
    { name: `${name}.full-against-empty`, value: medianRatio(full, empty), unit: "ratio", bound: atMost(1.5) },
  ];
}

/** By the store's own transactions: the rows, the names of their objects, a record for each, and the job that ends what waits. */
async function fill(store: Store, size: Size): Promise<void> {
  await inGroups(size.ended, async (tx, index) => {
    await tx.requests.insert(ended(300_000 + index));
    await tx.audit.append(endedEvent(300_000 + index));
  })(store);
  await inGroups(size.waiting, async (tx, index) => {
    const request = pending(index);
    await tx.requests.insert(request);
    await tx.jobs.put({ id: `expire:${request.id}`, kind: "expire", request: request.id, dueAt: request.expiresAt });
  })(store);
  await inGroups(size.grants, (tx, index) => tx.grants.insert(activeGrant(index)))(store);
}

type Tx = Parameters<Parameters<Store["transact"]>[0]>[0];

function inGroups(count: number, one: (tx: Tx, index: number) => Promise<void>): (store: Store) => Promise<void> {
  return async (store) => {
    for (let from = 0; from < count; from += atOnce)
      await store.transact(async (tx) => {
        for (let index = from; index < Math.min(count, from + atOnce); index += 1) await one(tx, index);
      });
  };
}

async function askApprovals(benchDispatch: BenchDispatch, index: number): Promise<number> {
  const { surface } = makeDispatch(benchDispatch.deps, { credentialsIn: async () => [] });
  const origin = {
    account: accountOf("U0BENCH03"),
    channelId: "C0PAYMENT",
    threadTs: null,
    surface: "slash",
    deliveryKey: `slash:approvals-${index}`,
  } as const;
  const startedAt = performance.now();
  const reply = await surface.command({ origin, text: "approvals", document: null });
  const tookMs = performance.now() - startedAt;
  if (reply.kind !== "message" || !(Number.parseInt(reply.message.summary, 10) >= shown))
    throw new Error(`approvals said ${JSON.stringify(reply).slice(0, 200)}`);
  return tookMs;
}
