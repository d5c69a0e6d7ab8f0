// Benchmarks `status` on 5,000 pods against a warm client, and measures how soon a change shows.
import { join } from "node:path";
import type { BenchOptions } from "./benchmark.ts";
import { atLeast, atMost, type Bound, type Figure } from "./figure.ts";
import { openLoop } from "./open-loop.ts";
import { signedCommand } from "./signed-command.ts";
import { median, medianRatio } from "./statistics.ts";
import type { StatusQueries, Target } from "./support/asker.ts";
import { namespaceName, workloadName } from "./support/pods.ts";
import { type Part, startPart } from "./support/start-part.ts";
import type { WorldFacts } from "./support/world.ts";
import { inTemporaryDirectory } from "./temporary.ts";

const shape = { namespaces: 20, workloads: 10, podsPerWorkload: 25 };

export async function measure(pace: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory(async (directory) => {
    const kubeconfig = join(directory, "kubeconfig");
    const server = await startPart("kube-server.ts", { detail: { ...shape, kubeconfig } });
    const world = await startPart("world.ts", { detail: { kubeconfig } });
    const bot = await startPart("bot.ts", { detail: world.ready });
    const facts = world.ready as unknown as WorldFacts;
    const told = async (text: string, index: number) => tell(facts, bot, { text, index });
    await untilWarm(told);
    try {
      return [
        ...(await changeSeen(pace, server, told)),
        ...(await againstTable(pace, { directory, kubeconfig, server })),
      ];
    } finally {
      for (const part of [bot, world, server]) await part.stop();
    }
  });
}

type Telling = (text: string, index: number) => Promise<string>;

async function tell(
  world: WorldFacts,
  bot: Part,
  { text, index }: { readonly text: string; readonly index: number },
): Promise<string> {
  let body = "";
  const { errors } = await openLoop({
    url: String(bot.ready.url),
    perSecond: 1_000,
    commands: [signedCommand(world, text, index)],
    wrong: (status, answered) => {
      body = answered;
      return status === 200 ? null : `HTTP ${status}`;
    },
  });
  if (errors.length > 0) throw new Error(`${text}: ${errors[0]}`);
  return body;
}

async function untilWarm(told: Telling): Promise<void> {
  const deadline = Date.now() + 60_000;
  for (let index = 0; Date.now() < deadline; index += 1) {
    if ((await told("status production:", index)).includes("5000 of 5000 pods ready")) return;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error("the bot's cache did not become warm within a minute");
}

/** From the server's event until an answer shows it; the worst of all tries. */
async function changeSeen({ quick }: BenchOptions, server: Part, told: Telling): Promise<readonly Figure[]> {
  const took: number[] = [];
  for (let round = 0; round < (quick ? 10 : 30); round += 1) {
    const tag = `changed-${round}-${Date.now()}`;
    const startedAt = performance.now();
    if ((await server.ask("change", `registry.example/shop/service:${tag}`)) === 0) throw new Error("nobody watches");
    while (!(await told("status team-00/service-00", round)).includes(tag)) {
      if (performance.now() - startedAt > 10_000) throw new Error("a change was not seen within 10 s");
    }
    took.push(performance.now() - startedAt);
  }
  return [
    { name: "cluster-status.change-visible.median", value: median(took), unit: "ms" },
    { name: "cluster-status.change-visible.worst", value: Math.max(...took), unit: "ms", bound: atMost(1_000) },
  ];
}

async function againstTable(
  { quick }: BenchOptions,
  { directory, kubeconfig, server }: { readonly directory: string; readonly kubeconfig: string; readonly server: Part },
): Promise<readonly Figure[]> {
  const asker = await startPart("asker.ts", {
    detail: { directory: join(directory, "asker"), kubeconfig, server: server.ready.url },
  });
  const figures: Figure[] = [];
  for (const { name, targets, counts, bound } of questions()) {
    const times = { ours: [] as number[], table: [] as number[] };
    for (let round = 0; round < (quick ? 3 : 7); round += 1) {
      for (const way of ["ours", "table"] as const) {
        const count = counts[way];
        const queries: StatusQueries = { targets, count };
        // A change before each round: the first answers are made anew.
        await server.ask("change", `registry.example/shop/round:${name}-${round}`);
        times[way].push(Number(await asker.ask(way, queries)) / count);
      }
    }
    figures.push(
      { name: `cluster-status.${name}.answer`, value: median(times.ours), unit: "ms" },
      { name: `cluster-status.${name}.table`, value: median(times.table), unit: "ms" },
      {
        name: `cluster-status.${name}.table-against-answer`,
        value: medianRatio(times.table, times.ours),
        unit: "ratio",
        ...(bound === undefined ? {} : { bound }),
      },
    );
  }
  await asker.stop();
  return figures;
}

interface Question {
  readonly name: string;
  readonly targets: readonly Target[];
  readonly counts: { readonly ours: number; readonly table: number };
  /** Of the time of a Table against that of the answer. */
  readonly bound?: Bound;
}

/** Fifty people, of the whole cluster, of the namespaces, and of 200 workloads. */
function questions(): readonly Question[] {
  const spaces = Array.from({ length: shape.namespaces }, (_, index) => namespaceName(index));
  const pods = (namespace: string) => `/api/v1/namespaces/${namespace}/pods?resourceVersion=0`;
  const workloads = spaces.flatMap((space) =>
    Array.from({ length: shape.workloads }, (_, index): Target => {
      const name = workloadName(index);
      return {
        text: `status ${space}/${name}`,
        path: `${pods(space)}&labelSelector=app.kubernetes.io%2Fname%3D${name}`,
      };
    }),
  );
  return [
    {
      name: "50-people-cluster",
      targets: [{ text: "status production:", path: "/api/v1/pods?resourceVersion=0" }],
      counts: { ours: 1_000, table: 50 },
      bound: atLeast(5),
    },
    {
      name: "50-people-20-namespaces",
      targets: spaces.map((space) => ({ text: `status ${space}`, path: pods(space) })),
      counts: { ours: 1_000, table: 400 },
      bound: atLeast(5),
    },
    { name: "50-people-200-workloads", targets: workloads, counts: { ours: 1_000, table: 1_000 } },
  ];
}
