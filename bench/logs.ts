// Benchmarks a search in the logs of 200 pods against kubectl, through a real API server.
import { heapFlags } from "../src/cli/heap.ts";
import { startTestCluster } from "../test/cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../test/cluster/test-cluster.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";
import { logNode, needle, startLogNode } from "./support/log-node.ts";
import type { Search } from "./support/log-searcher.ts";
import { startPart } from "./support/start-part.ts";

const podCount = 200;
const linesPerPod = 1_000;
const words = "logs -n many-logs -l tier=books --all-containers --prefix --tail=-1";

export async function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  const cluster = await startTestCluster();
  const cleanUp: (() => unknown)[] = [() => cluster.stop()];
  try {
    cleanUp.unshift(await startLogNode(cluster, linesPerPod));
    await createPods(cluster, "many-logs");
    const detail = { kubeconfig: cluster.kubeconfig("admin"), context: cluster.name };
    const bot = await startPart("log-searcher.ts", { detail, execArgv: heapFlags(null, "") });
    cleanUp.unshift(() => bot.stop());
    const searches: Search[] = [];
    const kubectlMs: number[] = [];
    for (let round = 0; round < (quick ? 1 : 3); round += 1) {
      const startedAt = performance.now();
      const printed = await output(cluster.kubectl("admin", ...words.split(" ")));
      kubectlMs.push(performance.now() - startedAt);
      const search = (await bot.ask("search", `kubectl ${words} | grep ${needle}`)) as Search;
      const expected = `${printed.split(needle).length - 1} of ${podCount * linesPerPod} lines match`;
      if (!search.answer.replaceAll(",", "").startsWith(expected)) throw new Error(`not ${expected}: ${search.answer}`);
      searches.push(search);
    }
    return toFigures(searches, kubectlMs);
  } finally {
    for (const work of cleanUp) await work();
  }
}

/** The votes are on a restart of the Deployment. */
async function createPods(cluster: TestCluster, namespace: string): Promise<void> {
  const image = "registry.test/app:v1";
  await createNamespace(cluster, namespace);
  await output(cluster.kubectl("admin", "-n", namespace, "create", "deployment", "web", `--image=${image}`));

  const items = Array.from({ length: podCount }, (_, index) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `ledger-${index}`, namespace, labels: { tier: "books" } },
    spec: { nodeName: logNode, containers: [{ name: "app", image }] },
  }));
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  await output(cluster.kubectlWithInput("admin", list, "create", "--validate=false", "-f", "-"));
}

function toFigures(searches: readonly Search[], kubectlMs: readonly number[]): readonly Figure[] {
  const all = (key: Exclude<keyof Search, "answer">) => searches.flatMap((search) => search[key]);
  return [
    { name: "logs.time", value: median(all("tookMs")), unit: "ms" },
    { name: "logs.time.kubectl", value: median(kubectlMs), unit: "ms" },
    {
      name: "logs.time.against-kubectl",
      value: medianRatio(all("tookMs"), kubectlMs),
      unit: "ratio",
      bound: atMost(0.5),
    },
    {
      name: "logs.added-memory",
      value: Math.max(...all("addedBytes")) / 1e6,
      unit: "MB",
      bound: atMost(100),
      decides: true,
    },
    { name: "logs.longest-hold", value: Math.max(...all("heldMs")), unit: "ms", bound: atMost(200) },
    { name: "logs.vote", value: median(all("voteMs")), unit: "ms" },
    { name: "logs.vote.idle", value: median(all("idleVoteMs")), unit: "ms" },
  ];
}
