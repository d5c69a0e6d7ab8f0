// Defines the benchmark type and lists all benchmarks by name.
import type { Figure } from "./figure.ts";

export interface BenchOptions {
  /** Fewer and shorter rounds of the same measurements. */
  readonly quick: boolean;
  /** For CI: leaves out what only measures CPU or time. */
  readonly guards?: true;
  /** Of the soak: its length on the bot's clock. */
  readonly minutes?: number;
  /** Of the soak: how many times as fast the bot's clock runs. */
  readonly speed?: number;
  /** The folder for CPU profiles of the bot in `end-to-end` and `apply`, and for its heap snapshots in the soak. */
  readonly profile?: string;
  /** Of `apply`: the numbers of objects, the smallest first. */
  readonly sizes?: readonly number[];
}

export interface Benchmark {
  readonly name: string;
  /** The figures that CI holds to their bounds. Only counts and memory: they don't depend on how busy the machine is. */
  readonly guards?: readonly string[];
  readonly summary: string;
  /** Each runs in a process of its own, and starts the processes it measures. */
  readonly load: () => Promise<(pace: BenchOptions) => Promise<readonly Figure[]>>;
}

export const benchmarks: readonly Benchmark[] = [
  {
    name: "main-jobs",
    summary: "seven main jobs by Slack, the page, the terminal and MCP, against kubectl, on the real control plane",
    load: async () => (await import("./main-jobs/measure.ts")).measure,
  },
  {
    name: "http-command",
    summary: "signed /ops status in HTTP mode, open loop, against a bare Bolt app",
    load: async () => (await import("./http-command.ts")).measure,
  },
  {
    name: "start-up",
    guards: ["start-up.idle-memory.countersign", "start-up.idle-memory.npm-start"],
    summary: "the shipped program's start, against bare Bolt, and its idle memory",
    load: async () => (await import("./start-up.ts")).measure,
  },
  {
    name: "cluster-status",
    summary: "status with 5,000 pods against a warm client's Table, and how soon it shows a change",
    load: async () => (await import("./cluster-status.ts")).measure,
  },
  {
    name: "diagnose",
    guards: ["diagnose.workload.ten-people.calls-against-one", "diagnose.cluster.ten-people.calls-against-one"],
    summary: "diagnose with 5,000 pods on 500 nodes: ten who ask at once against one",
    load: async () => (await import("./diagnose.ts")).measure,
  },
  {
    name: "jsonpath",
    summary: "a JSONPath over 5,000 pods against kubectl; the memory that it adds, and votes meanwhile",
    load: async () => (await import("./jsonpath.ts")).measure,
  },
  {
    name: "apps",
    guards: ["apps.kept"],
    summary: "apps with 2,000 Argo CD applications against kubectl get applications; the memory that is kept",
    load: async () => (await import("./apps.ts")).measure,
  },
  {
    name: "rightsize",
    guards: ["rightsize.calls.against"],
    summary: "rightsize for 500 workloads against 50 in the same namespaces, on Prometheus: queries and time",
    load: async () => (await import("./rightsize.ts")).measure,
  },
  {
    name: "affected",
    guards: ["affected.calls.against"],
    summary: "deciding the deletion of a namespace with 5,000 objects against 500: calls to the API server, and CPU",
    load: async () => (await import("./affected.ts")).measure,
  },
  {
    name: "forecast",
    guards: [
      "forecast.deletion.calls.more-objects",
      "forecast.deletion.calls.larger-cluster",
      "forecast.selector.calls.more-objects",
      "forecast.selector.calls.larger-cluster",
      "forecast.taint.calls.more-objects",
      "forecast.taint.calls.larger-cluster",
    ],
    summary: "planning with 5,000 pods against the previous release; a forecast of ten times the pods, and in a tenth",
    load: async () => (await import("./forecast.ts")).measure,
  },
  {
    name: "after-change",
    summary: "500 workloads against 50, unchanged and under check: calls, queries, statements, rows and CPU",
    load: async () => (await import("./after-change.ts")).measure,
  },
  {
    name: "reach",
    guards: ["reach.calls.against"],
    summary: "reach with 500 NetworkPolicies at each end against 50: calls to the API server, and CPU",
    load: async () => (await import("./reach.ts")).measure,
  },
  {
    name: "helm",
    summary: "list and history of a release with 3 MB of manifests and 300 revisions, against the helm program",
    load: async () => (await import("./helm.ts")).measure,
  },
  {
    name: "git-planning",
    summary: "finding and proving an edit among 500 apps and 10,000 files, against two renders by hand and a tenth",
    load: async () => (await import("./git-planning.ts")).measure,
  },
  {
    name: "operators",
    summary: "get resource with 1,000 resources of 50 operators against the bare NATS queries, and against a tenth",
    load: async () => (await import("./operators.ts")).measure,
  },
  {
    name: "cluster-memory",
    summary: "cache memory of 10,000 pods against client-node's own informer",
    load: async () => (await import("./cluster-memory.ts")).measure,
  },
  {
    name: "ten-clusters",
    guards: ["ten-clusters.memory.against-informer"],
    summary: "ten clusters of 5,000 pods: memory and time to a warm start against informers and kubectl",
    load: async () => (await import("./ten-clusters.ts")).measure,
  },
  {
    name: "vote-decision",
    summary: "a vote with 10,000 pending requests against one with 10",
    load: async () => (await import("./vote-decision.ts")).measure,
  },
  {
    name: "manifest-size",
    guards: ["manifest-size.memory.against"],
    summary: "a manifest of 1, 10 and 100 times an ordinary file: read and planned, CPU and memory for each file",
    load: async () => (await import("./manifest-size.ts")).measure,
  },
  {
    name: "request-page",
    summary: "the web page of a request with 500 changed objects: CPU to open it, and for each update",
    load: async () => (await import("./request-page.ts")).measure,
  },
  {
    name: "output",
    guards: ["output.added-memory"],
    summary: "the memory that a gigabyte of a command's output adds, through the real stream and the collector",
    load: async () => (await import("./output.ts")).measure,
  },
  {
    name: "apply",
    summary: "CPU, calls and memory of an apply of 10, 100 and 1,000 objects, and a vote meanwhile",
    load: async () => (await import("./apply.ts")).measure,
  },
  {
    name: "logs",
    summary: "a search in the logs of 200 pods against kubectl, its memory, and a vote meanwhile",
    load: async () => (await import("./logs.ts")).measure,
  },
  {
    name: "shell",
    summary: "a key's echo and 100 MB of output in a recorded shell, against kubectl exec; twenty shells at once",
    load: async () => (await import("./shell.ts")).measure,
  },
  {
    name: "sql-backfill",
    summary:
      "a million rows in batches through the whole bot, against the same batches in psql; the memory that they add",
    load: async () => (await import("./sql-backfill.ts")).measure,
  },
  {
    name: "sql-read",
    guards: ["sql-read.gigabyte.added-memory", "sql-read.huge-value.added-memory"],
    summary: "a read of 10,000 rows against psql; the memory that a gigabyte of rows and one huge value add",
    load: async () => (await import("./sql-read.ts")).measure,
  },
  {
    name: "limits",
    guards: ["limits.peak-memory"],
    summary: "inputs at and past their limits, to the built program with a capped heap: memory and the longest hold",
    load: async () => (await import("./limits.ts")).measure,
  },
  {
    name: "growth",
    summary: "a vote and approvals with 100,000 requests of history, 10,000 waiting and 1,000 grants, against none",
    load: async () => (await import("./growth.ts")).measure,
  },
  {
    name: "web-lists",
    summary: "CPU of the web page's first page and of its whole list with 500 waiting requests, against 50",
    load: async () => (await import("./web-lists.ts")).measure,
  },
  {
    name: "runbook",
    summary: "CPU of a runbook of 500 steps, planning included, against the same steps typed one by one",
    load: async () => (await import("./runbook.ts")).measure,
  },
  {
    name: "schedules",
    summary: "start, idle CPU and a command with 10,000 schedules of which none is due, against none",
    load: async () => (await import("./schedules.ts")).measure,
  },
  {
    name: "watches",
    summary: "CPU of an idle bot and of a changed pod with 200 watches on 5,000 pods, against none and against a tenth",
    load: async () => (await import("./watches.ts")).measure,
  },
  {
    name: "incidents",
    summary:
      "CPU of status and of a vote with fifty closed and ten open incidents, against none; `incident similar` with 10,000, against 100",
    load: async () => (await import("./incidents.ts")).measure,
  },
  {
    name: "watch-noise",
    guards: [
      "watch-noise.bad-day.warnings",
      "watch-noise.bad-day.messages",
      "watch-noise.bad-day.causes-named",
      "watch-noise.bad-day.left-red",
      "watch-noise.healthy-day.messages",
    ],
    summary: "messages about problems on a bad day with twelve causes, and on a healthy day with fifty releases",
    load: async () => (await import("./watch-noise.ts")).measure,
  },
  {
    name: "audit-log",
    summary: "durable appends against a bare hash-chained insert, verification, intent before effect",
    load: async () => (await import("./audit-log.ts")).measure,
  },
  {
    name: "long-record",
    guards: ["long-record.memory.against"],
    summary: "process start and memory with 200,000 records in the audit log, against 10,000",
    load: async () => (await import("./long-record.ts")).measure,
  },
  {
    name: "backup",
    guards: ["backup.peak-memory"],
    summary: "memory and CPU of backup and restore with a million audit entries, against a tenth of them",
    load: async () => (await import("./backup.ts")).measure,
  },
  {
    name: "job-rate",
    summary: "jobs put and done by way of BullMQ, on Redis and on PostgreSQL, against BullMQ alone",
    load: async () => (await import("./job-rate.ts")).measure,
  },
  {
    name: "end-to-end",
    summary: "request, two votes, execution, verified, on PostgreSQL: one replica, and two",
    load: async () => (await import("./end-to-end.ts")).measure,
  },
  {
    name: "last-release",
    summary: "CPU of the start, of a status and of a change, and idle memory, against the previous release",
    load: async () => (await import("./last-release.ts")).measure,
  },
];

export const soakMinutes = 60;
export const soakSpeed = 1;

/** Takes over an hour and a half: only when it is asked for. */
export const soak: Benchmark = {
  name: "soak",
  summary:
    "fifty commands a second, with changes and watches, minute after minute: the heap after collection, and what is open",
  load: async () => (await import("./soak.ts")).measure,
};

export function benchmarkNamed(name: string): Benchmark {
  const found = [...benchmarks, soak].find((one) => one.name === name);
  if (found !== undefined) return found;
  throw new Error(`there is no benchmark ${name}: there are ${benchmarks.map((one) => one.name).join(", ")}`);
}
