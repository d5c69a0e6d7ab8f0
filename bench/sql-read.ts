// Benchmarks an approved read on the real PostgreSQL: its time against psql's, and the memory that huge results add.
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { heapFlags } from "../src/cli/heap.ts";
import { createDatabase, startDatabaseServer, type TestDatabase } from "../test/postgres/databases.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";
import type { ReaderOrders, Round } from "./support/sql-reader.ts";

const orders = `CREATE TABLE orders AS SELECT id, 'customer' || id || '@example.com' AS email,
  (ARRAY['paid', 'open', 'shipped'])[id % 3 + 1] AS status, round(id * 1.37, 2) AS total,
  timestamptz '2026-01-01' + id * interval '1 minute' AS created_at, md5(id::text)::uuid AS reference,
  CASE WHEN id % 4 > 0 THEN 'Leave parcel ' || id || ' with the neighbours, please' END AS note
  FROM generate_series(1, 10000) id`;

/** The rows of the first are narrow enough that the bot keeps nearly 10,000 of them, and its whole 4 MiB. They are random digits, which compress badly. */
const hugeResults = {
  gigabyte: `SELECT id, (SELECT string_agg(md5(id || '.' || part), ' ') FROM generate_series(1, 13) part)
    FROM (SELECT generate_series(1, 2500000) AS id) ids`,
  "huge-value": "SELECT repeat('0123456789', 30000000)",
};

export async function measure({ quick, guards }: BenchOptions): Promise<readonly Figure[]> {
  const cleanUp: (() => Promise<void>)[] = [];
  try {
    const shop = await createDatabase(
      await startDatabaseServer({ after: (work) => cleanUp.push(work) }),
      "shop",
      orders,
    );
    const figures: Figure[] = [];
    for (const [name, text] of Object.entries(hugeResults)) {
      const value = Number(await runReader({ entry: shop.entry, text })) / 1e6;
      figures.push({ name: `sql-read.${name}.added-memory`, value, unit: "MB", bound: atMost(100), decides: true });
    }
    return guards === true ? figures : [...figures, ...(await measureTime(shop, quick ? 7 : 15))];
  } finally {
    for (const work of cleanUp) await work();
  }
}

async function measureTime({ entry, users, passwords, server }: TestDatabase, count: number): Promise<Figure[]> {
  const login = `//${users.read}:${passwords[users.read]}@`;
  const url = `${entry.url.replace("//", login)}?sslmode=verify-full&sslrootcert=${server.caFile}`;
  // Debian's psql on the PATH is a Perl script, whose start would count for psql.
  const psql = { program: server.place.programs.postgres.replace(/postgres$/, "psql"), url, count };
  const rounds = (await runReader({ entry, text: "SELECT * FROM orders", psql })) as readonly Round[];
  const times = (name: keyof Round) => rounds.map((round) => round[name]);
  const against = (name: keyof Round) => ({ value: medianRatio(times(name), times("psql")), unit: "ratio" });
  return [
    { name: "sql-read.time", value: median(times("redacted")), unit: "ms" },
    { name: "sql-read.time.psql", value: median(times("psql")), unit: "ms" },
    { name: "sql-read.time.against-psql", ...against("redacted"), bound: atMost(2) },
    { name: "sql-read.time.stored-against-psql", ...against("stored") },
  ];
}

/** Without a memory limit the bot starts with its largest heap, which is collected least often. */
async function runReader(readerOrders: ReaderOrders): Promise<unknown> {
  const reader = fileURLToPath(new URL("./support/sql-reader.ts", import.meta.url));
  const args = [...heapFlags(null, ""), reader, JSON.stringify(readerOrders)];
  return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
}
