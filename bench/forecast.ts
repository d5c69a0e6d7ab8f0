// Benchmarks planning in a cluster of 5,000 pods: its CPU against the last release, and how a forecast grows.
import { join } from "node:path";
import type { Teardown } from "../test/support/test-env.ts";
import type { BenchOptions } from "./benchmark.ts";
import type { Figure } from "./figure.ts";
import { measureDryRuns } from "./forecast-dry-runs.ts";
import { measureGrowth } from "./forecast-growth.ts";
import type { BigCluster } from "./forecaster.ts";
import type { AddedWorkload, BigClusterOptions } from "./support/big-cluster.ts";
import { startPart } from "./support/start-part.ts";
import { inTemporaryDirectory, withTeardown } from "./temporary.ts";

/** Of 250 pods on 25 nodes each. */
const teams = { large: 20, small: 2 };

const few: AddedWorkload = { name: "few", pods: 25 };
const many: AddedWorkload = { name: "many", pods: 250 };

export function measure(options: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory((directory) =>
    withTeardown(async (t) => {
      const large = await startCluster(t, { kubeconfig: join(directory, "large"), teams: teams.large }, [few, many]);
      const small = await startCluster(t, { kubeconfig: join(directory, "small"), teams: teams.small }, [few]);

      const growth = await measureGrowth({ large, small, few, many }, options);
      if (options.guards) return growth;

      const dryRuns = await measureDryRuns({ directory, kubeconfig: large.kubeconfig, workload: few }, options);
      return [...dryRuns, ...growth];
    }),
  );
}

async function startCluster(
  t: Teardown,
  detail: BigClusterOptions,
  workloads: readonly AddedWorkload[],
): Promise<BigCluster> {
  const server = await startPart("big-cluster.ts", { detail });
  t.after(() => server.stop());

  for (const workload of workloads) await server.ask("addWorkload", workload);
  return { server, kubeconfig: detail.kubeconfig };
}
