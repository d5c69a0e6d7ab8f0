// Benchmarks `reach` with 500 NetworkPolicies at each end against 50: its calls to the API server, and its CPU time.
import { deployment, namespace, service } from "../demo/cluster/seed/workload.ts";
import { openVerbHarness, type VerbHarness } from "../test/commands/harness.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";

const ends = ["front", "back"];

export async function measure({ guards }: BenchOptions): Promise<readonly Figure[]> {
  const workloads = ends.flatMap((name) => [
    namespace(name, {}),
    deployment({ namespace: name, name, image: "registry.example/app:1", replicas: 10, cpu: "1m", memory: "1Mi" }),
    service({ namespace: name, name }),
  ]);
  const harness = await openVerbHarness({}, workloads);
  try {
    const rounds = guards ? 1 : 5;
    const [few, many] = [await runRounds(harness, 50, rounds), await runRounds(harness, 500, rounds)];
    const counts: readonly Figure[] = [
      { name: "reach.calls.50", value: few.calls, unit: "count" },
      { name: "reach.calls.500", value: many.calls, unit: "count" },
      { name: "reach.calls.against", value: many.calls / few.calls, unit: "ratio", bound: atMost(1), decides: true },
    ];
    if (guards) return counts;
    const ratio = medianRatio(many.cpuMs, few.cpuMs);
    return [
      ...counts,
      { name: "reach.cpu.50", value: median(few.cpuMs), unit: "ms" },
      { name: "reach.cpu.500", value: median(many.cpuMs), unit: "ms" },
      { name: "reach.cpu.against", value: ratio, unit: "ratio", bound: atMost(10), decides: true },
    ];
  } finally {
    await harness.close();
  }
}

/** It selects every pod, and allows other pods than those in question. */
function policy(inNamespace: string, index: number) {
  const peers = [{ namespaceSelector: {}, podSelector: { matchLabels: { client: `c${index}` } } }];
  const ports = [{ port: 8080 }];
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { namespace: inNamespace, name: `p${index}` },
    spec: { podSelector: {}, ingress: [{ from: peers, ports }], egress: [{ to: peers, ports }] },
  };
}

/** The first round is not counted: it loads the code and warms the compiler. */
async function runRounds({ sample, read }: VerbHarness, policies: number, rounds: number) {
  for (const name of ends) for (let index = 0; index < policies; index++) sample.objects.put(policy(name, index));
  const cpuMs: number[] = [];
  for (let round = 0; round <= rounds; round++) {
    sample.forgetRequests();
    const before = process.cpuUsage();
    const answer = await read("reach front/front back.back");
    const { user, system } = process.cpuUsage(before);
    cpuMs.push((user + system) / 1_000);
    if (!answer.startsWith("front can't reach") || !answer.includes(`and ${policies - 4} more`))
      throw new Error(`reach said: ${answer}`);
  }
  return { calls: sample.requests().length, cpuMs: cpuMs.slice(1) };
}
