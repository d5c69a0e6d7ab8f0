// Benchmarks the checks after a change on the simulation's clock: 500 workloads against 50, unchanged and under check.

import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { Bot } from "../test/simulation/bot/bot.ts";
import { requesters, windowMs } from "../test/simulation/bot/deps.ts";
import { type } from "../test/simulation/bot/people.ts";
import { type App, deploymentOf, imageOf } from "../test/simulation/outside/apps.ts";
import { World } from "../test/simulation/outside/world.ts";
import { atMost, type Figure } from "./figure.ts";

type Work = Readonly<Record<"calls" | "queries" | "statements" | "cpuMs", number>>;

/** What an idle bot may do in a window, whatever the number of workloads. */
const whenIdle = { calls: 0, queries: 0, statements: 210 } as const;
const counted = { calls: "cluster-calls", queries: "metrics-calls", statements: "store-calls" } as const;

export async function measure(): Promise<readonly Figure[]> {
  const few = await run(50);
  const many = await run(500);
  const compare = (key: keyof Work, name: string, unit: string): readonly Figure[] => {
    const ratio = { name: `after-change.${name}.against`, value: many.checked[key] / few.checked[key], unit: "ratio" };
    return [
      { name: `after-change.${name}.50`, value: few.checked[key], unit },
      { name: `after-change.${name}.500`, value: many.checked[key], unit },
      unit === "count" ? { ...ratio, bound: atMost(10), decides: true } : ratio,
    ];
  };
  return [
    ...Object.entries(whenIdle).map(([key, bound]) => ({
      name: `after-change.unchanged.${key}`,
      value: many.unchanged[key as keyof Work],
      unit: "count",
      bound: atMost(bound),
      decides: true,
    })),
    {
      name: "after-change.unchanged.rows",
      value: many.rows - few.rows,
      unit: "count",
      bound: atMost(0),
      decides: true,
    },
    ...Object.entries(counted).flatMap(([key, name]) => compare(key as keyof Work, name, "count")),
    ...compare("cpuMs", "cpu", "ms"),
  ];
}

async function run(
  count: number,
): Promise<{ readonly unchanged: Work; readonly rows: number; readonly checked: Work }> {
  const apps = Array.from({ length: count }, (_, index) => ({
    namespace: `team${index % 10}`,
    name: `app${index}`,
    replicas: 1,
    hasProbe: true,
  }));
  const world = new World(1, apps, { requestsPerSecond: 50, usualErrors: 0, scrapeMs: 30_000 });
  const { clock, cluster } = world;
  const bot = new Bot(world, async (_, write) => write());
  try {
    for (const app of apps) cluster.objects.put(deploymentOf(app));
    await clock.run(windowMs);
    await clock.finish(bot.start());
    await clock.run(1_000);
    const unchanged = await workOf(bot, () => clock.run(windowMs));
    const rows = countRows(bot);
    await releaseAll(world, bot, apps);
    // Every check is at some point of its round. Half a minute holds one round of each.
    const checked = await workOf(bot, () => clock.run(30_000));
    const done = await bot.store.requests.list({ states: ["done"], limit: 1_000 });
    const armed = done.filter(({ autoUndo }) => autoUndo?.state === "armed").length;
    if (armed !== count || checked.queries < count)
      throw new Error(`${armed} of ${count} are under check. ${bot.faults[0] ?? ""}`);
    return { unchanged, rows, checked };
  } finally {
    bot.close();
  }
}

/** These namespaces need no approval. */
async function releaseAll({ clock }: World, bot: Bot, apps: readonly App[]): Promise<void> {
  for (const [index, { namespace, name }] of apps.entries()) {
    const text = `set image ${namespace}/${name} app=${imageOf("v1")} --undo-if-worse`;
    await clock.finish(type(bot, requesters[index % requesters.length] ?? "", { text }));
    await clock.run(40);
  }
  await clock.run(45_000);
}

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

/** The CPU time leaves out the answers of the cluster and of Prometheus. */
async function workOf({ meter }: Bot, work: () => Promise<void>): Promise<Work> {
  let outsideMs = 0;
  meter.outside = (answer) => {
    outsideMs -= cpuMs();
    const result = answer();
    outsideMs += cpuMs();
    return result;
  };
  const before = { ...meter, cpuMs: cpuMs() };
  await work();
  return {
    calls: meter.calls - before.calls,
    queries: meter.queries - before.queries,
    statements: meter.statements - before.statements,
    cpuMs: cpuMs() - before.cpuMs - outsideMs,
  };
}

function countRows({ directory }: Bot): number {
  const database = new DatabaseSync(join(directory, "store.db"), { readOnly: true });
  const tables = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").all();
  const counts = tables.map(({ name }) => Number(database.prepare(`SELECT count(*) AS n FROM "${name}"`).get()?.n));
  database.close();
  return counts.reduce((sum, count) => sum + count, 0);
}
