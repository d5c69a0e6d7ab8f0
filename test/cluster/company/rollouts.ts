// Starts the real controller of Argo Rollouts on a test cluster, and installs a service that has migrated to it.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { migrated } from "../../../demo/cluster/seed/rollouts.ts";
import type { Teardown } from "../../support/test-env.ts";
import { programsFor } from "../build.ts";
import { type Started, startProcess } from "../component-process.ts";
import { filesOfModule } from "../operator-crds.ts";
import { output, type TestCluster } from "../test-cluster.ts";

const send = (cluster: TestCluster, text: string, ...args: readonly string[]) =>
  output(cluster.kubectlWithInput("admin", text, ...args, "-f", "-"));

export async function installRolloutCrds(cluster: TestCluster): Promise<void> {
  const kinds = ["rollout", "experiment", "analysis-run", "analysis-template", "cluster-analysis-template"];
  const crds = await filesOfModule(
    "argo-rollouts",
    "github.com/argoproj/argo-rollouts",
    kinds.map((kind) => `manifests/crds/${kind}-crd.yaml`),
  );
  await send(cluster, crds, "apply", "--server-side");
  await send(cluster, crds, "wait", "--for=condition=Established");
}

/** It serves one namespace, which must exist, and opens no port. */
export async function startArgoRollouts(t: Teardown, cluster: TestCluster, namespace: string): Promise<Started> {
  await installRolloutCrds(cluster);
  const say = (line: string) => process.stderr.write(`test bed: ${line}\n`);
  const programs = await programsFor({ environment: process.env, say }, ["argo-rollouts"]);
  const directory = mkdtempSync(join(tmpdir(), "argo-rollouts-"));
  const controller = await startProcess({
    name: "argo-rollouts",
    program: programs.get("argo-rollouts") ?? "",
    args: [
      ...["--kubeconfig", cluster.kubeconfig("admin"), "--leader-elect=false"],
      ...["--namespaced", "--namespace", namespace],
      // It would listen on every address of the machine. With these it logs an error and opens no port.
      ...["--metricsPort=-1", "--healthzPort=-1"],
    ],
    logFile: join(directory, "argo-rollouts.log"),
    environment: { POD_NAMESPACE: namespace },
    directory,
  });
  t.after(async () => {
    await controller.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  return controller;
}

/** A canary with `workloadRef` under an autoscaler. Resolves when it is healthy. */
export async function installMigratedRollout(
  cluster: TestCluster,
  name: string,
  where: { readonly namespace: string; readonly deployment?: string },
): Promise<void> {
  await send(cluster, JSON.stringify({ apiVersion: "v1", kind: "List", items: migrated(name, where) }), "create");
  const healthy = ["--for=jsonpath={.status.phase}=Healthy", "--timeout=120s"];
  await output(cluster.kubectl("admin", "-n", where.namespace, "wait", `rollouts.argoproj.io/${name}`, ...healthy));
}
