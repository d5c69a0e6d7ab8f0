// Starts the real Spark Operator's controller for one namespace of a test cluster. spark-runs.ts plays Spark.
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Teardown } from "../support/test-env.ts";
import { programsFor } from "./build.ts";
import { startProcess } from "./component-process.ts";
import { filesOfModule } from "./operator-crds.ts";
import { playSpark } from "./spark-runs.ts";
import { output, type TestCluster } from "./test-cluster.ts";

const kinds = ["sparkapplications", "scheduledsparkapplications", "sparkconnects"];

/** It acts as admin, opens no port, and dials only the API server. */
export async function startSparkOperator(t: Teardown, cluster: TestCluster, namespace: string) {
  const say = (line: string) => process.stderr.write(`test bed: ${line}\n`);
  const programs = await programsFor({ environment: process.env, say }, ["spark-operator"]);
  const paths = kinds.map((kind) => `config/crd/bases/sparkoperator.k8s.io_${kind}.yaml`);
  const crds = await filesOfModule("spark", "github.com/kubeflow/spark-operator/v2", paths);
  const withCrds = (...args: readonly string[]) => output(cluster.kubectlWithInput("admin", crds, ...args, "-f", "-"));
  await withCrds("apply", "--server-side");
  await withCrds("wait", "--for=condition=Established");
  const directory = await mkdtemp(join(tmpdir(), "countersign-spark-"));
  await mkdir(join(directory, "bin"));
  const spark = await playSpark(cluster.kubeconfig("admin"), namespace, directory);
  const { hostname, port } = new URL(cluster.server);
  const start = () =>
    startProcess({
      name: "spark-operator",
      program: programs.get("spark-operator") ?? "",
      args: ["controller", "start", `--namespaces=${namespace}`, "--health-probe-bind-address=0"],
      logFile: join(directory, "spark-operator.log"),
      directory,
      environment: {
        PATH: "/usr/bin:/bin",
        HOME: directory,
        SPARK_HOME: directory,
        KUBECONFIG: cluster.kubeconfig("admin"),
        KUBERNETES_SERVICE_HOST: hostname,
        KUBERNETES_SERVICE_PORT: port,
      },
    });
  let operator = await start();
  t.after(async () => {
    await operator.stop();
    await spark.stop();
    await rm(directory, { recursive: true, force: true });
    // The diagnoses of later tests would list these kinds.
    await withCrds("delete");
  });
  return {
    spark,
    stop: () => operator.stop(),
    async startAgain(): Promise<void> {
      operator = await start();
    },
  };
}
