// Renders the answer of `status`.
import { fullName } from "../../../core/kube/kube.ts";
import { bold, code, type Message, message, type Part, time } from "../../../core/messages/message.ts";
import type { Overview, OverviewScope, UnhealthyPod, WorkloadRow } from "../../../core/ports/clusters.ts";
import { counted } from "../../../core/text/plural.ts";
import { formatKubectlAge } from "../../../core/time/duration.ts";
import { shortImage } from "../../../kubernetes/images.ts";
import type { Completed } from "./status-unwatched.ts";

export interface ClusterStatus extends Partial<Omit<Completed, "overview">> {
  readonly cluster: string;
  readonly environment: string;
  readonly scope: OverviewScope;
  /** null while the cache is not warm, or if the cluster has been unreachable since start-up. */
  readonly overview: Overview | null;
  /** Whether that is only because the bot has just started. */
  readonly isLoading: boolean;
}

/** Healthy workloads beyond this many rows are only counted. Unhealthy ones are always listed. */
const listedWhenWell = 15;
/** How many workloads get an explanation, and how many pods are listed. The rest are counted. */
const maxExplained = 5;
const listedPods = 10;

/**
 * Caches the rendered message by overview identity. Many people ask for the same within a second, and rendering is
 * pure.
 */
const rendered = new WeakMap<Overview, { readonly of: readonly ClusterStatus[]; readonly message: Message }>();

export function render(seen: readonly ClusterStatus[]): Message {
  const first = seen[0]?.overview ?? null;
  if (first === null) return renderUncached(seen);
  const kept = rendered.get(first);
  if (kept !== undefined && kept.of.length === seen.length && kept.of.every((one, at) => isSame(one, seen[at])))
    return kept.message;
  const made = renderUncached(seen);
  rendered.set(first, { of: seen, message: made });
  return made;
}

function isSame(one: ClusterStatus, other: ClusterStatus | undefined): boolean {
  const { cluster, overview, isLoading } = one;
  return (
    other?.overview === overview &&
    other.cluster === cluster &&
    other.isLoading === isLoading &&
    (other.notes ?? []).join() === (one.notes ?? []).join() &&
    (other.unread ?? []).join() === (one.unread ?? []).join() &&
    (other.failed === one.failed || (other.failed?.length === 0 && one.failed?.length === 0))
  );
}

function renderUncached(seen: readonly ClusterStatus[]): Message {
  const parts = seen.flatMap((one) => (one.overview === null ? unknown(one) : known(one, one.overview)));
  const troubled = seen.flatMap((one) => [...unwell(one.overview), ...(one.failed ?? [])]);
  return message(summaryOf(seen, troubled), parts);
}

/** Never reports unknown or outdated state as healthy. */
function summaryOf(seen: readonly ClusterStatus[], troubled: readonly Pick<WorkloadRow, "object">[]): string {
  const those = (label: string, wanted: (one: ClusterStatus) => boolean): string => {
    const names = seen.filter(wanted).map((one) => one.cluster);
    return names.length === 0 ? "" : `${label}: ${names.join(", ")}`;
  };
  const names = troubled.slice(0, 3).map((row) => row.object.name);
  const says = troubled.length === 0 ? "" : `${troubled.length} unhealthy: ${names.join(", ")}`;
  const unsure = [
    those("Not up to date", (one) => one.overview?.live === false),
    those("Still loading", (one) => one.isLoading),
    those("Not all was read", (one) => (one.unread ?? []).length > 0),
    those("Unknown", (one) => one.overview === null && !one.isLoading),
  ].filter((one) => one !== "");
  if (unsure.length > 0) return [...(says === "" ? [] : [says]), ...unsure].join(". ");
  if (says !== "") return troubled.length > 3 ? `${says} …` : says;
  const strays = seen.flatMap((one) => strayPods(one.overview));
  if (strays.length > 0) return `${counted(strays.length, "pod is", "pods are")} in trouble.`;
  const isPartial = seen.some((one) => one.overview?.isPartial === true);
  if (isPartial) return "No unhealthy workloads among those that you may list.";
  const some = seen.some((one) => (one.overview?.workloads.length ?? 0) > 0);
  return some ? "No unhealthy workloads." : "Nothing runs there.";
}

function unwell(overview: Overview | null): readonly WorkloadRow[] {
  return overview === null
    ? []
    : overview.workloads.filter((row) => row.health !== "healthy" && row.health !== "scaled-to-zero");
}

/** Pods in trouble that neither the row of a workload nor the result of a Job or Spark run speaks for. */
const strayPods = (overview: Overview | null): readonly UnhealthyPod[] =>
  (overview?.troubled ?? []).filter(
    ({ workload }) => !/^(?:Deployment|StatefulSet|DaemonSet|Rollout|Job|SparkApplication|Pod)\//.test(workload),
  );

function isGreen({ scope, failed = [], unread = [] }: ClusterStatus, overview: Overview): boolean {
  const { live, isPartial, nodes, pods, troubled } = overview;
  const isNodeDown = scope.kind === "cluster" && nodes !== null && nodes.ready < nodes.total;
  // A pod that has ended may be left over. One that can't start or keeps crashing is trouble now.
  const problems =
    unwell(overview).length + failed.length + strayPods(overview).length + Math.max(0, troubled.length - pods.failed);
  return live && !isPartial && !isNodeDown && unread.length + problems === 0;
}

function unknown(one: ClusterStatus): readonly Part[] {
  if (one.isLoading)
    return [
      { kind: "heading", icon: "wait", text: `${one.cluster}${environmentOf(one)}` },
      { kind: "text", text: ["Still loading: the bot has just started. Try again in a few seconds."] },
    ];
  return [
    { kind: "heading", icon: "warn", text: `${one.cluster}${environmentOf(one)}` },
    {
      kind: "text",
      text: [
        "Unknown: the cluster has not answered since the bot started. To see the cause: ",
        code(`/ops get pods --cluster ${one.cluster}`),
      ],
    },
  ];
}

function known(one: ClusterStatus, overview: Overview): readonly Part[] {
  const bad = unwell(overview);
  const well = overview.workloads.filter((row) => !bad.includes(row));
  const listed =
    one.scope.kind === "workload"
      ? overview.workloads
      : [...bad, ...well.slice(0, Math.max(0, listedWhenWell - bad.length))];
  const left = overview.workloads.length - listed.length;
  const { pods, nodes } = overview;
  const [only] = one.scope.kind === "workload" ? listed : [];
  const parts: Part[] = [
    {
      kind: "heading",
      icon: isGreen(one, overview) ? "ok" : "warn",
      text: `${titleOf(one)}${environmentOf(one)}`,
    },
    ...staleWarningParts(one, overview),
    {
      kind: "text",
      text: [
        ...(only === undefined ? [] : [bold(only.health), ` · ${imagesOf(only)} · `]),
        overview.isPartial && pods.total === 0
          ? "No pods that you may list"
          : `${pods.ready} of ${pods.total} pods ready`,
        only === undefined ? "" : ` for ${only.desired} wanted`,
        pods.pending > 0 ? `, ${pods.pending} pending` : "",
        pods.failed > 0 ? `, ${pods.failed} failed` : "",
        one.scope.kind === "cluster" && nodes !== null ? `; ${nodes.ready} of ${nodes.total} nodes ready` : "",
      ],
    },
  ];
  if (listed.length > 0 && only === undefined)
    parts.push({
      kind: "table",
      columns: ["WORKLOAD", "READY", "HEALTH", "IMAGES"],
      rows: listed.map((row) => rowOf(row, one.scope.kind)),
    });
  if (left > 0)
    parts.push({ kind: "small", text: [`and ${counted(left, "healthy one")}. To see them, name a namespace.`] });
  for (const row of bad.slice(0, maxExplained))
    parts.push({
      kind: "text",
      icon: "warn",
      text: [...(only === undefined ? [code(`${row.object.namespace}/${row.object.name}`), " "] : []), row.says],
    });
  if (bad.length > maxExplained)
    parts.push({
      kind: "small",
      text: [`and ${bad.length - maxExplained} more unhealthy ones. To see why, name one.`],
    });
  parts.push(...failedRuns(one));
  for (const note of (one.notes ?? []).slice(0, maxExplained)) parts.push({ kind: "small", text: [note] });
  parts.push(...troubledPods(overview, only === undefined));
  if (overview.troubled.length > listedPods)
    parts.push({ kind: "small", text: [`and ${overview.troubled.length - listedPods} more pods in trouble`] });
  parts.push(...suggestions(bad, overview.troubled));
  if (overview.isPartial)
    parts.push({ kind: "small", text: ["Shown and counted: only what you may list on this cluster."] });
  if (overview.live) parts.push({ kind: "small", text: ["As of ", time(overview.asOf)] });
  return parts;
}

function failedRuns({ failed = [], unread = [] }: ClusterStatus): readonly Part[] {
  const lines = failed.slice(0, maxExplained).map(
    ({ object, says }): Part => ({
      kind: "text",
      icon: "warn",
      text: [code(`${object.namespace}/${object.kind.singular}/${object.name}`), ` ${says}`],
    }),
  );
  const small = [
    ...(failed.length > maxExplained ? [`and ${failed.length - maxExplained} more that failed`] : []),
    ...(unread.length > 0 ? [`Not read, or not all of them: ${unread.join(", ")}.`] : []),
  ];
  const buttons = failed.slice(0, 2).map(({ object }) => ({
    action: "run-command" as const,
    label: `Diagnose ${object.name}`.slice(0, 70),
    value: `diagnose ${fullName(object)}`,
  }));
  return [
    ...lines,
    ...small.map((text): Part => ({ kind: "small", text: [text] })),
    ...(buttons.length === 0 ? [] : [{ kind: "buttons" as const, buttons }]),
  ];
}

/** Warns that the data is out of date. It goes before anything that could look current. */
function staleWarningParts({ cluster }: ClusterStatus, { live, asOf }: Overview): readonly Part[] {
  if (live) return [];
  const text = [bold("Out of date:"), ` ${cluster} is unreachable. This is from `, time(asOf), "."];
  return [{ kind: "text", icon: "warn", text }];
}

/** A Slack message holds one table. If there is one already, pods are shown as lines, which a phone can wrap. */
function troubledPods({ troubled }: Overview, isBesideTable: boolean): readonly Part[] {
  const shown = troubled.slice(0, listedPods);
  if (shown.length === 0) return [];
  if (isBesideTable)
    return shown.map((pod) => ({
      kind: "text",
      text: [
        code(`${pod.namespace}/${pod.name}`),
        ` ${pod.reason}, ${counted(pod.restarts, "restart")}, for ${formatKubectlAge(pod.sinceMs)}`,
      ],
    }));
  const rows = shown.map((pod) => [pod.name, pod.reason, String(pod.restarts), formatKubectlAge(pod.sinceMs)]);
  return [{ kind: "table", columns: ["POD", "REASON", "RESTARTS", "SINCE"], rows }];
}

/** Offers the next steps for failing workloads as buttons. */
function suggestions(bad: readonly WorkloadRow[], troubled: readonly UnhealthyPod[]): readonly Part[] {
  const hasTrouble = ({ object }: WorkloadRow) =>
    troubled.some((pod) => pod.namespace === object.namespace && pod.name.startsWith(`${object.name}-`));
  const stuck = bad.filter((row) => row.health === "stuck" || row.health === "degraded" || hasTrouble(row)).slice(0, 2);
  if (stuck.length === 0) return [];
  const buttons = stuck.flatMap((row) => {
    const { cluster, namespace, kind } = row.object;
    const name = kind.kind === "Rollout" ? fullName(row.object) : `${cluster}:${namespace}/${row.object.name}`;
    return [
      { action: "run-command" as const, label: `Log of ${row.object.name}`.slice(0, 70), value: `logs ${name}` },
      { action: "run-command" as const, label: `History of ${row.object.name}`.slice(0, 70), value: `history ${name}` },
      {
        action: "run-command" as const,
        label: `Plan a rollback of ${row.object.name}`.slice(0, 70),
        value: `rollback ${name} --dry-run`,
      },
    ];
  });
  return [{ kind: "buttons", buttons }];
}

/** Said only where the cluster's name does not say it. */
function environmentOf(one: ClusterStatus): string {
  return one.environment === one.cluster ? "" : ` (${one.environment})`;
}

function titleOf(one: ClusterStatus): string {
  switch (one.scope.kind) {
    case "cluster":
      return one.cluster;
    case "namespace":
      return `${one.cluster}:${one.scope.namespace}`;
    case "workload":
      return `${one.cluster}:${one.scope.object.namespace}/${one.scope.object.name}`;
  }
}

const imagesOf = (row: WorkloadRow): string => row.images.map(shortImage).join(", ");

/** Short, so that a phone shows readiness and health beside it: kubectl's short kinds, and no namespace in a namespace. */
function rowOf(row: WorkloadRow, scope: OverviewScope["kind"]): readonly string[] {
  const kind = row.object.kind.shortNames[0] ?? row.object.kind.singular;
  const name = `${kind}/${row.object.name}`;
  return [
    scope === "namespace" ? name : `${row.object.namespace}/${name}`,
    `${row.ready}/${row.desired}`,
    row.health,
    imagesOf(row),
  ];
}
