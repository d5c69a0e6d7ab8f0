// Measures the calls and the CPU of a forecast: for ten times the objects, and in a cluster ten times as large.
import type { Plan } from "../src/core/records/plan.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { type BigCluster, type ForecastCost, type Forecaster, openForecaster } from "./forecaster.ts";
import { median, medianRatio } from "./statistics.ts";
import type { AddedWorkload } from "./support/big-cluster.ts";
import { withTeardown } from "./temporary.ts";

interface Setting {
  readonly large: BigCluster;
  readonly small: BigCluster;
  /** It is in both clusters. */
  readonly few: AddedWorkload;
  /** It is in the large one. */
  readonly many: AddedWorkload;
}

interface Change {
  readonly name: string;
  readonly command: (workload: string) => string;
  readonly deletesPods: boolean;
}

const changes: readonly Change[] = [
  { name: "deletion", command: (name) => `delete ${name}/deployment/${name}`, deletesPods: true },
  {
    name: "selector",
    command: (name) => `patch ${name}/service/${name} -p '{"spec":{"selector":{"app.kubernetes.io/name":"typo"}}}'`,
    deletesPods: false,
  },
  {
    name: "taint",
    command: (name) => `patch node/${name} -p '{"spec":{"taints":[{"key":"disk","effect":"NoExecute"}]}}'`,
    deletesPods: true,
  },
];

/** A larger cluster adds no call. Its CPU may differ by the noise of a few milliseconds. */
const largerClusterBounds = { calls: 1, cpu: 1.5 };

type Round = Readonly<Record<"few" | "many" | "inSmall", ForecastCost>>;

export function measureGrowth(setting: Setting, options: BenchOptions): Promise<readonly Figure[]> {
  return withTeardown(async (t) => {
    const large = await openForecaster(t, setting.large);
    const small = await openForecaster(t, setting.small);
    const { warmUp, counted } = roundsOf(options);

    const figures: Figure[] = [];
    for (const change of changes) {
      const rounds: Round[] = [];
      for (let round = 0; round < warmUp + counted; round += 1)
        rounds.push({
          many: await forecastOnce(large, change, setting.many),
          few: await forecastOnce(large, change, setting.few),
          inSmall: await forecastOnce(small, change, setting.few),
        });

      figures.push(...figuresOf(change, "calls", rounds.slice(warmUp)));
      if (!options.guards) figures.push(...figuresOf(change, "cpu", rounds.slice(warmUp)));
    }
    return figures;
  });
}

/** The first rounds read the cluster's discovery and warm the compiler. */
function roundsOf({ quick, guards }: BenchOptions): { readonly warmUp: number; readonly counted: number } {
  if (guards) return { warmUp: 1, counted: 1 };
  return quick ? { warmUp: 3, counted: 7 } : { warmUp: 5, counted: 15 };
}

async function forecastOnce(forecaster: Forecaster, change: Change, workload: AddedWorkload): Promise<ForecastCost> {
  const command = change.command(workload.name);
  const { plan, cost } = await forecaster(command);

  const deleted = countDeletedPods(plan);
  const outages = plan.risks.filter(({ kind }) => kind === "outage").map(({ says }) => says);
  const countsEveryPod = outages.some((says) => new RegExp(`\\b${workload.pods}\\b`).test(says));
  if (!countsEveryPod || deleted !== (change.deletesPods ? workload.pods : 0))
    throw new Error(`The forecast of ${command} deletes ${deleted} pods, and has these outages: ${outages.join(" ")}`);
  return cost;
}

function countDeletedPods({ affects = {} }: Plan): number {
  const places = Object.values(affects).flat();
  return places.filter(({ operation, resource }) => operation === "delete" && resource === "pods").length;
}

function figuresOf(change: Change, what: keyof ForecastCost, rounds: readonly Round[]): readonly Figure[] {
  const name = `forecast.${change.name}.${what}`;
  const unit = what === "cpu" ? "ms" : "count";
  const few = rounds.map((round) => round.few[what]);
  const many = rounds.map((round) => round.many[what]);
  const inSmall = rounds.map((round) => round.inSmall[what]);

  const ratio = { unit: "ratio", decides: true };
  return [
    { name: `${name}.25`, value: median(few), unit },
    { name: `${name}.250`, value: median(many), unit },
    { name: `${name}.more-objects`, value: medianRatio(many, few), bound: atMost(10), ...ratio },
    {
      name: `${name}.larger-cluster`,
      value: medianRatio(few, inSmall),
      bound: atMost(largerClusterBounds[what]),
      ...ratio,
    },
  ];
}
