// Benchmarks `helm list` and `helm history` against the helm CLI, on a release of 3 MB with 300 revisions.

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { type SampleCluster, startSampleCluster } from "../demo/cluster/cluster.ts";
import { revisionSecret } from "../demo/cluster/seed/helm.ts";
import { findHelm } from "../src/integrations/kubernetes/helm/program.ts";
import { builtProgram } from "../test/cluster/build.ts";
import { issue, newAuthority, validAround } from "../test/cluster/certificates.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atLeast, atMost, type Figure } from "./figure.ts";
import { median } from "./statistics.ts";
import { startPart } from "./support/start-part.ts";
import { inTemporaryDirectory } from "./temporary.ts";

/** 300 ConfigMaps of 10 kB. */
const objects = Array.from({ length: 300 }, (_, index) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: `part-${index}` },
  data: { rules: Array.from({ length: 100 }, (_, line) => `rule ${index}.${line}`.padEnd(100, " allow")).join("") },
}));

/** With TLS, since Helm sends no token without it. */
async function sampleCluster(kubeconfig: string): Promise<SampleCluster> {
  const validity = validAround(new Date());
  const authority = newAuthority("bench", validity);
  const leaf = issue(authority, { commonName: "sample", use: "server", ips: ["127.0.0.1"] }, validity);
  const cluster = await startSampleCluster({
    tokens: { token: { user: "admin", groups: ["system:masters"] } },
    tls: { key: leaf.keyPem, cert: leaf.certificatePem, ca: authority.certificatePem },
  });
  cluster.kubeconfig("admin", kubeconfig);
  return cluster;
}

export async function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  const program = findHelm(process.env.PATH ?? "") ?? (await builtProgram("helm", process.env));
  if (program === null) process.stdout.write("# no helm on PATH or in the test bed: nothing to compare with.\n");
  const revisions = quick ? 80 : 300;
  const timed = async (read: () => Promise<unknown>): Promise<number> => {
    const startedAt = performance.now();
    const said = String(await read());
    if (!said.includes(`large-1.${revisions}.0`))
      throw new Error(`the newest revision is missing: ${said.slice(0, 200)}`);
    return performance.now() - startedAt;
  };
  return inTemporaryDirectory(async (directory) => {
    const env = { HOME: directory, KUBECONFIG: join(directory, "kubeconfig") };
    const cluster = await sampleCluster(env.KUBECONFIG);
    cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "web" } });
    for (let revision = 1; revision <= revisions; revision += 1)
      cluster.objects.put(
        revisionSecret({
          name: "large",
          revision,
          objects,
          status: revision === revisions ? "deployed" : "superseded",
        }),
      );
    const reader = await startPart("helm-reader.ts", { detail: env.KUBECONFIG });
    const figures: Figure[] = [];
    try {
      await reader.ask("list");
      const beforeMb = Number(await reader.ask("peakMb"));
      for (const [verb, ...more] of [["list"], ["history", "large"]] as const) {
        const times: number[] = [];
        for (let round = 0; round < 3; round += 1) times.push(await timed(() => reader.ask(verb)));
        figures.push({ name: `helm.${verb}.countersign`, value: median(times), unit: "ms" });
        if (program === null) continue;
        const args = [verb, ...more, "-n", "web"];
        const theirs = await timed(async () => (await promisify(execFile)(program, args, { env })).stdout);
        figures.push(
          { name: `helm.${verb}.helm`, value: theirs, unit: "ms" },
          {
            name: `helm.${verb}.helm-against-countersign`,
            value: theirs / median(times),
            unit: "ratio",
            bound: atLeast(5),
          },
        );
      }
      const grown = Number(await reader.ask("peakMb")) - beforeMb;
      return [...figures, { name: "helm.peak-memory-growth", value: grown, unit: "MB", bound: atMost(200) }];
    } finally {
      await reader.stop();
      await cluster.stop();
    }
  });
}
