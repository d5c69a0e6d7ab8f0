// Benchmarks `apps` on 2,000 Argo CD applications against kubectl, and measures the memory of the watch.
import { join } from "node:path";
import type { BenchOptions } from "./benchmark.ts";
import { atLeast, atMost, type Figure } from "./figure.ts";
import { findKubectl, timeKubectl } from "./kubectl.ts";
import { median, medianRatio } from "./statistics.ts";
import { type Part, startPart } from "./support/start-part.ts";
import { inTemporaryDirectory } from "./temporary.ts";

export function measure({ quick, guards }: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory(async (directory) => {
    const kubeconfig = join(directory, "kubeconfig");
    const server = await startPart("app-cluster.ts", { detail: { kubeconfig, count: 2_000 } });
    const asker = await startPart("app-asker.ts", { detail: { directory, kubeconfig } });
    try {
      const kubectl = guards ? null : findKubectl();
      if (kubectl === null && !guards)
        process.stdout.write("# no kubectl on PATH: nothing to compare apps with. Install it, or set KUBECTL.\n");
      const call = { kubeconfig, cache: join(directory, "kubectl-cache"), args: ["get", "applications", "-A"] };
      const emptyBytes = await asker.heapBytes();
      const first = await timeApps(asker);
      const ours: number[] = [];
      const theirs: number[] = [];
      for (let round = 0; round < (quick ? 7 : 21); round += 1) {
        if (kubectl !== null) theirs.push(await timeKubectl(kubectl, call));
        ours.push(await timeApps(asker));
      }
      const keptMb = ((await asker.heapBytes()) - emptyBytes) / 2 ** 20;
      const kept: Figure = { name: "apps.kept", value: keptMb, unit: "MB", bound: atMost(5), decides: true };
      if (guards) return [kept];
      const figures: Figure[] = [
        { name: "apps.first", value: first, unit: "ms" },
        { name: "apps.countersign", value: median(ours), unit: "ms" },
        kept,
      ];
      if (kubectl !== null)
        figures.push(
          { name: "apps.kubectl", value: median(theirs), unit: "ms" },
          {
            name: "apps.kubectl-against-countersign",
            value: medianRatio(theirs, ours),
            unit: "ratio",
            bound: atLeast(5),
          },
        );
      return figures;
    } finally {
      for (const part of [asker, server]) await part.stop();
    }
  });
}

async function timeApps(asker: Part): Promise<number> {
  const startedAt = performance.now();
  const answer = String(await asker.ask("apps"));
  if (!answer.includes("Apps: 200 out of sync, 1800 in sync")) throw new Error(`apps said ${answer.slice(0, 300)}`);
  return performance.now() - startedAt;
}
