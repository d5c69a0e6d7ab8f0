// Benchmarks `rightsize` for 500 workloads against 50 in the same namespaces, on Debian's Prometheus.
import { namespace as namespaceOf } from "../demo/cluster/seed/workload.ts";
import { containerSeries } from "../demo/fakes/prometheus/sample/containers.ts";
import { isRefusal } from "../src/core/refusal.ts";
import type { Prometheus } from "../src/integrations/prometheus/port.ts";
import { now, openAsker, openPrometheus } from "../test/commands/rightsize/ask.ts";
import { day, hour, pod, workload } from "../test/commands/rightsize/cases.ts";
import { backfill } from "../test/integrations/prometheus/backfill.ts";
import { startPrometheus } from "../test/integrations/prometheus/server.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";

const namespaces = ["team-a", "team-b"];

type Stop = () => Promise<void>;

export async function measure({ quick, guards }: BenchOptions): Promise<readonly Figure[]> {
  const stops: Stop[] = [];
  try {
    const historySeconds = quick ? 10 * hour : 14 * day;
    const [few, many] = [await prepare(50, historySeconds, stops), await prepare(500, historySeconds, stops)];
    const [fewQueries, manyQueries] = [(await few()).queries, (await many()).queries];
    const counts: readonly Figure[] = [
      { name: "rightsize.calls.50", value: fewQueries, unit: "count" },
      { name: "rightsize.calls.500", value: manyQueries, unit: "count" },
      {
        name: "rightsize.calls.against",
        value: manyQueries / fewQueries,
        unit: "ratio",
        bound: atMost(1),
        decides: true,
      },
    ];
    if (guards) return counts;
    const [fewMs, manyMs]: [number[], number[]] = [[], []];
    for (let round = 0; round < 5; round += 1) {
      fewMs.push((await few()).ms);
      manyMs.push((await many()).ms);
    }
    return [
      ...counts,
      { name: "rightsize.time.50", value: median(fewMs), unit: "ms" },
      { name: "rightsize.time.500", value: median(manyMs), unit: "ms" },
      {
        name: "rightsize.time.against",
        value: medianRatio(manyMs, fewMs),
        unit: "ratio",
        bound: atMost(10),
        decides: true,
      },
    ];
  } finally {
    for (const stop of stops) await stop();
  }
}

/** Each Deployment was released once in the middle of the history, and needs more CPU than it requests. */
async function prepare(count: number, historySeconds: number, stops: Stop[]) {
  const services = Array.from({ length: count }, (_, index) => ({
    name: `s${index}`,
    namespace: namespaces[index % namespaces.length] ?? "",
  }));
  const released = now - historySeconds / 2;
  const series = services
    .flatMap(({ name, namespace }) => [
      pod(name, 0.4, 100, { namespace, owner: `ReplicaSet/${name}-7c9d5f6b8b`, runs: (second) => second < released }),
      pod(name, 0.4, 100, { namespace, runs: (second) => second >= released }),
    ])
    .flatMap(containerSeries);
  const history = backfill(series, now - historySeconds, now);
  const server = openPrometheus(await startPrometheus({ after: (stop) => stops.push(stop) }, { history }));
  const asker = await openAsker([
    ...namespaces.map((name) => namespaceOf(name, {})),
    ...services.map(({ name, namespace }) =>
      workload("Deployment", name, "cpu=100m memory=128Mi", { metadata: { namespace }, spec: { replicas: 0 } }),
    ),
  ]);
  stops.push(() => asker.close());
  return async () => {
    const [counted, startedAt] = [countQueries(server), performance.now()];
    const answer = await asker.ask(counted.port, { target: { kind: "cluster", cluster: "production" } });
    const said = isRefusal(answer) ? answer.message : answer.summary;
    if (!said.startsWith(`production: ${count} corrections`) || said.includes("incomplete"))
      throw new Error(`rightsize said: ${said}`);
    return { ms: performance.now() - startedAt, queries: counted.queries() };
  };
}

function countQueries(server: Prometheus) {
  let queries = 0;
  const port = new Proxy(server, {
    get(target, key) {
      const member: unknown = Reflect.get(target, key);
      if (typeof member !== "function") return member;
      return (...args: unknown[]) => {
        queries += 1;
        return member(...args);
      };
    },
  });
  return { port, queries: () => queries };
}
