// Benchmarks `get resource` on 1,000 resources of 50 operators against raw NATS queries and a tenth of the load.

import { existsSync } from "node:fs";
import { connect } from "@nats-io/transport-node";
import { emptyScope } from "../src/core/config/cluster-scope.ts";
import { noSystems } from "../src/core/ports/systems.ts";
import { isRefusal } from "../src/core/refusal.ts";
import type { CommandContext } from "../src/core/verbs/context.ts";
import { openNats } from "../src/integrations/nats/broker.ts";
import { getResource } from "../src/integrations/operators/get-resource.ts";
import { natsApiOf } from "../src/operator-kit/manifest.ts";
import { protocol } from "../src/operator-kit/protocol.ts";
import { until } from "../test/cluster/until.ts";
import { debianNats, startNats } from "../test/integrations/nats/server.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";
import { startPart } from "./support/start-part.ts";

type Ending = (() => Promise<void>)[];

export async function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  if (!existsSync(debianNats)) {
    process.stdout.write("# no nats-server: operators are not measured. Install it: apt-get install nats-server\n");
    return [];
  }
  const ending: Ending = [];
  try {
    const [whole, tenth] = [await stage(50, ending), await stage(5, ending)];
    const [ours, bare, small]: [number[], number[], number[]] = [[], [], []];
    // The first rounds are the compiler's.
    for (let round = -5; round < (quick ? 11 : 61); round += 1) {
      const took = [await cpuMs(whole.ours), await cpuMs(whole.bare), await cpuMs(tenth.ours)];
      if (round >= 0) for (const [index, all] of [ours, bare, small].entries()) all.push(took[index] ?? 0);
    }
    const ratio = { unit: "ratio", decides: true };
    return [
      { name: "operators.list-cpu", value: median(ours), unit: "ms" },
      { name: "operators.bare-cpu", value: median(bare), unit: "ms" },
      { name: "operators.list-against-bare", value: medianRatio(ours, bare), ...ratio, bound: atMost(3) },
      // Linear is 10; the rest is room for noise.
      { name: "operators.list-against-a-tenth", value: medianRatio(ours, small), ...ratio, bound: atMost(12) },
    ];
  } finally {
    for (const end of ending.reverse()) await end();
  }
}

async function cpuMs(work: () => Promise<void>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

async function stage(count: number, ending: Ending) {
  const { url } = await startNats({ after: (work) => void ending.push(work) }, "Debian's");
  const operators = await startPart("operators.ts", { detail: { url, count } });
  const broker = openNats({ url, privateAddresses: true });
  const connection = await connect({ servers: url, noAsyncTraces: true });
  ending.push(operators.stop, broker.close, () => connection.close());
  const instance = { name: "operators", key: "operators", title: "Operators", clusters: [], clusterScope: emptyScope };
  const systems = { ...noSystems, instances: () => [{ ...instance, port: { broker, title: "Operators" } }] };
  const [args, commandContext] = [{ workspace: "public" }, {} as CommandContext];
  /** From the registry to the finished table. */
  async function ours(): Promise<void> {
    const facts = await getResource.observe?.({ systems }, args, commandContext);
    const answer = isRefusal(facts) ? facts : getResource.answer?.(facts, args, commandContext);
    const [table] = answer === undefined || isRefusal(answer) ? [] : answer.parts;
    const rows = table?.kind === "table" ? table.rows : [];
    const runtime = table?.kind === "table" ? table.columns.indexOf("RUNTIME") : -1;
    if (rows.length !== 20 * count || rows.some((row) => row[runtime] !== "succeeded"))
      throw new Error("rows are missing");
  }
  /** One request for each operator, and its reply as JSON. */
  async function bare(): Promise<void> {
    const asks = Array.from({ length: count }, async (_, index) => {
      const query = { protocol, operator: `operator-${index}`, type: "export", query: "list", workspace: "public" };
      const { subject } = natsApiOf(query.operator, query.type).query;
      return (await connection.request(subject, JSON.stringify(query), { timeout: 8_000 })).json<{
        resources: unknown[];
      }>();
    });
    if ((await Promise.all(asks)).some(({ resources }) => resources.length !== 20)) throw new Error("rows are missing");
  }
  await until({ what: "all resources have run", withinMs: 120_000, everyMs: 500 }, () => ours().then(() => true));
  return { ours, bare };
}
