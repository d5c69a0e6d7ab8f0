// Installs the oldest tested Kubernetes from conda-forge, for `npm run test:real -- --oldest`.
import { condaPackage } from "../support/conda.ts";
import { cacheRoot } from "./build.ts";

export const oldestKubernetes = "1.30.3";

/** The main jobs, also under enforcement, then `init`, the chart and the forecast. Other files run on it where they are named. */
export const filesOnOldest: readonly string[] = [
  "test/commands/apply/matches-kubectl.real.ts",
  "test/scenarios/rollback.real.ts",
  "test/scenarios/helm.real.ts",
  "test/scenarios/grants.real.ts",
  "test/scenarios/impersonated.real.ts",
  "test/scenarios/enforced.real.ts",
  "test/scenarios/admission-policy.real.ts",
  "test/scenarios/init.real.ts",
  "test/deploy/init-chart.real.ts",
  "test/deploy/chart.real.ts",
  "test/forecast/judge/controllers.real.ts",
];

/**
 * Returns the variables that make the test bed start it. The package has the API server, the controller manager and
 * the scheduler. kubectl, etcd, kwok and metrics-server stay the built ones.
 */
export async function installOldestKubernetes(environment: NodeJS.ProcessEnv): Promise<NodeJS.ProcessEnv> {
  const variable = "TEST_OLDEST_KUBERNETES";
  const folder =
    environment[variable] ||
    (await condaPackage("kubernetes-server", oldestKubernetes, { variable, cache: cacheRoot(environment) }));
  return { KUBEBUILDER_ASSETS: folder, TEST_KUBERNETES_VERSION: oldestKubernetes };
}
