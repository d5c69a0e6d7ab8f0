// Renders the answer of `status`.
import { foldParts } from "../../../core/messages/folded.ts";
import {
  bold,
  code,
  type Message,
  message,
  type Part,
  type Piece,
  type PodsSeen,
  type Text,
  time,
} from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import type { Overview, OverviewScope, UnhealthyPod, WorkloadRow } from "../../../core/ports/clusters.ts";
import { counted } from "../../../core/text/plural.ts";
import { formatImages, maxExplained, podTable, problemParts } from "./status-problems.ts";
import type { CompletedStatus } from "./status-unwatched.ts";

export interface ClusterStatus extends Partial<Omit<CompletedStatus, "overview">> {
  readonly cluster: string;
  readonly environment: string;
  readonly scope: OverviewScope;
  /** null while the cache is not warm, or if the cluster has been unreachable since start-up. */
  readonly overview: Overview | null;
  /** The overview is missing only because the bot has just started. */
  readonly isLoading: boolean;
}

/** Healthy workloads beyond this many rows are only counted. Unhealthy ones are always listed. */
const listedWhenWell = 15;
const columns = ["WORKLOAD", "READY", "HEALTH", "IMAGES"];

/**
 * Caches the rendered message by overview identity. Many people ask for the same within a second, and rendering is
 * pure.
 */
const rendered = new WeakMap<Overview, { readonly of: readonly ClusterStatus[]; readonly message: Message }>();

export function render(seen: readonly ClusterStatus[], isForProgram = false): Message {
  const first = seen[0]?.overview ?? null;
  if (first === null || isForProgram) return renderUncached(seen, isForProgram);
  const kept = rendered.get(first);
  if (kept !== undefined && kept.of.length === seen.length && kept.of.every((one, at) => isSame(one, seen[at])))
    return kept.message;
  const made = renderUncached(seen, false);
  rendered.set(first, { of: seen, message: made });
  return made;
}

function isSame(status: ClusterStatus, other: ClusterStatus | undefined): boolean {
  const { cluster, overview, isLoading } = status;
  return (
    other?.overview === overview &&
    other.cluster === cluster &&
    other.isLoading === isLoading &&
    (other.notes ?? []).join() === (status.notes ?? []).join() &&
    (other.unread ?? []).join() === (status.unread ?? []).join() &&
    (other.failed === status.failed || (other.failed?.length === 0 && status.failed?.length === 0))
  );
}

function renderUncached(seen: readonly ClusterStatus[], isForProgram: boolean): Message {
  const isCalm = (status: ClusterStatus): number =>
    Number(status.overview !== null && !hasProblems(status, status.overview));
  const worstFirst = seen.length === 1 ? seen : seen.toSorted((a, b) => isCalm(a) - isCalm(b));
  const parts = worstFirst.flatMap((one) =>
    one.overview === null ? renderUnknown(one) : renderKnown(one, one.overview, isForProgram),
  );
  const troubled = seen.flatMap((one) => [...unhealthyWorkloads(one.overview), ...(one.failed ?? [])]);
  const pods = observedPods(seen);
  return { ...message(renderSummary(seen, troubled), parts), ...(pods && { pods }) };
}

/** Pods of a healthy rollout may be in these states for minutes. */
const passingReasons = ["Pending", "ContainerCreating", "PodInitializing", "NotReady", "Terminating"];
const slowStartMs = 3 * 60_000;

function observedPods([one]: readonly ClusterStatus[]): PodsSeen | undefined {
  if (one?.scope.kind !== "workload" || one.overview?.live !== true || one.overview.isPartial) return undefined;
  const [row] = one.overview.workloads;
  if (row === undefined) return undefined;
  const { ready, desired, health } = row;
  const { troubled } = one.overview;
  const isSlow = (pod: UnhealthyPod) => passingReasons.includes(pod.reason) && pod.sinceMs < slowStartMs;
  // If the workload is healthy, an unhealthy pod is a leftover that has ended.
  const reason = health === "healthy" ? null : (troubled.find((pod) => !isSlow(pod))?.reason ?? null);
  if (ready === 0 || health === "stuck" || reason !== null) return { ready, desired, reason, state: "failing" };
  const isReady = health === "healthy" || (health === "paused" && ready >= desired);
  return { ready, desired, reason, state: isReady ? "ready" : "changing" };
}

/** Never reports unknown or outdated state as healthy. */
function renderSummary(seen: readonly ClusterStatus[], troubled: readonly Pick<WorkloadRow, "object">[]): string {
  const those = (label: string, wanted: (status: ClusterStatus) => boolean): string => {
    const names = seen.filter(wanted).map((one) => one.cluster);
    return names.length === 0 ? "" : `${label}: ${names.join(", ")}`;
  };
  const names = troubled.slice(0, 3).map((row) => row.object.name);
  const message = troubled.length === 0 ? "" : `${troubled.length} unhealthy: ${names.join(", ")}`;
  const unsure = [
    those("Not up to date", (one) => one.overview?.live === false),
    those("Still loading", (one) => one.isLoading),
    those("Not all was read", (one) => (one.unread ?? []).length > 0),
    those("Unknown", (one) => one.overview === null && !one.isLoading),
  ].filter((one) => one !== "");
  if (unsure.length > 0) return [...(message === "" ? [] : [message]), ...unsure].join(". ");
  if (message !== "") return troubled.length > 3 ? `${message} …` : message;
  const strays = seen.flatMap((one) => strayPods(one.overview));
  if (strays.length > 0) return `${counted(strays.length, "pod is", "pods are")} in trouble.`;
  const isPartial = seen.some((one) => one.overview?.isPartial === true);
  if (isPartial) return "No unhealthy workloads among those that you may list.";
  const hasWorkloads = seen.some((one) => (one.overview?.workloads.length ?? 0) > 0);
  return hasWorkloads ? "No unhealthy workloads." : "Nothing runs there.";
}

function unhealthyWorkloads(overview: Overview | null): readonly WorkloadRow[] {
  return overview === null ? [] : overview.workloads.filter((row) => !isWell(row));
}

const isWell = ({ health }: WorkloadRow): boolean => health === "healthy" || health === "scaled-to-zero";

/** Returns the unhealthy pods that no workload row, Job result or Spark run accounts for. */
const strayPods = (overview: Overview | null): readonly UnhealthyPod[] =>
  (overview?.troubled ?? []).filter(
    ({ workload }) => !/^(?:Deployment|StatefulSet|DaemonSet|Rollout|Job|SparkApplication|Pod)\//.test(workload),
  );

function hasProblems(
  { scope, failed = [] }: ClusterStatus,
  overview: Overview,
  bad = unhealthyWorkloads(overview),
): boolean {
  const { nodes, pods, troubled } = overview;
  const isNodeDown = scope.kind === "cluster" && nodes !== null && nodes.ready < nodes.total;
  // A pod that has ended may be left over. One that can't start or keeps crashing is trouble now.
  const problems = bad.length + failed.length + strayPods(overview).length + Math.max(0, troubled.length - pods.failed);
  return isNodeDown || problems > 0;
}

function renderUnknown(status: ClusterStatus): readonly Part[] {
  if (status.isLoading)
    return [
      { kind: "heading", icon: "wait", text: `${status.cluster}${formatEnvironment(status)}` },
      { kind: "text", text: ["Still loading: the bot has just started. Try again in a few seconds."] },
    ];
  return [
    { kind: "heading", icon: "warn", text: `${status.cluster}${formatEnvironment(status)}` },
    {
      kind: "text",
      text: [
        "Unknown: the cluster has not answered since the bot started. To see the cause: ",
        code(`/ops get pods --cluster ${status.cluster}`),
      ],
    },
  ];
}

function renderKnown(status: ClusterStatus, overview: Overview, isForProgram: boolean): readonly Part[] {
  const { cluster, scope, failed = [], unread = [], notes = [] } = status;
  const bad = unhealthyWorkloads(overview);
  const isUnwell = hasProblems(status, overview, bad);
  const isGreen = overview.live && !overview.isPartial && unread.length === 0 && !isUnwell;
  const [only] = scope.kind === "workload" ? overview.workloads : [];
  const small = (text: Text): Piece => ({ kind: "small", text });
  const { total } = overview.pods;
  return [
    { kind: "heading", icon: isGreen ? "ok" : "warn", text: `${formatTitle(status)}${formatEnvironment(status)}` },
    ...staleWarningParts(status, overview),
    { kind: "text", text: renderCounts(scope, overview, only) },
    ...(isForProgram ? programTable(scope, overview, bad) : []),
    ...(isUnwell || overview.troubled.length > 0
      ? problemParts({ cluster, scope, bad, failed, pods: overview.troubled, isUnwell })
      : []),
    ...(only === undefined && !isForProgram ? otherWorkloads(status, overview.workloads, { bad, isUnwell }) : []),
    ...(only === undefined || total === 0 || total === only.desired
      ? []
      : [small([`${counted(total, "pod exists", "pods exist")} now.`])]),
    ...(unread.length > 0 ? [small([`Not read, or not all of them: ${unread.join(", ")}.`])] : []),
    ...notes.slice(0, maxExplained).map((note) => small([note])),
    ...(overview.isPartial ? [small(["Shown and counted: only what you may list on this cluster."])] : []),
    ...(overview.live ? [small(["As of ", time(overview.asOf)])] : []),
  ];
}

/** A workload's ready pods are counted against those that it wants, as kubectl does. */
function renderCounts(scope: OverviewScope, { pods, nodes, isPartial }: Overview, only: WorkloadRow | undefined): Text {
  const wanted = only?.desired ?? pods.total;
  const ready =
    pods.ready > wanted
      ? `${counted(pods.ready, "pod")} ready, ${wanted} wanted`
      : `${pods.ready} of ${counted(wanted, "pod")} ready`;
  const unlisted = only === undefined ? "" : `${only.ready} of ${wanted} ready. `;
  return [
    ...(only === undefined ? [] : [bold(only.health), ` · ${formatImages(only)} · `]),
    isPartial && pods.total === 0 ? `${unlisted}No pods that you may list` : ready,
    pods.pending > 0 ? `, ${pods.pending} pending` : "",
    pods.failed > 0 ? `, ${pods.failed} failed` : "",
    scope.kind === "cluster" && nodes !== null ? `; ${nodes.ready} of ${counted(nodes.total, "node")} ready` : "",
  ];
}

/** Renders the workloads that have no line of their own. If there is a problem, the healthy ones are folded. */
function otherWorkloads(
  status: ClusterStatus,
  all: readonly WorkloadRow[],
  { bad, isUnwell }: { readonly bad: readonly WorkloadRow[]; readonly isUnwell: boolean },
): readonly Piece[] {
  const { kind } = status.scope;
  const moreBad = bad.slice(maxExplained);
  const well = bad.length === 0 ? all : all.filter(isWell);
  const listed = well.slice(0, Math.max(0, listedWhenWell - moreBad.length));
  const rows = [...moreBad, ...listed].map((row) => renderRow(row, kind));
  // Only unhealthy workloads make the table long enough for pages.
  const caption = rows.length > listedWhenWell ? { caption: `Workloads of ${formatTitle(status)}` } : {};
  const parts: Piece[] = [];
  if (moreBad.length > 0)
    parts.push({
      kind: "small",
      text: [`and ${counted(moreBad.length, "more unhealthy workload")}. To see why, name one.`],
    });
  if (rows.length > 0) parts.push(phoneTable({ ...caption, columns, rows }, { verdict: ["HEALTH"] }));
  parts.push(...moreHealthy(well.length - listed.length, kind));
  if (!isUnwell || moreBad.length > 0) return parts;
  const isAllHealthy = well.every((row) => row.health === "healthy");
  return foldParts(counted(well.length, isAllHealthy ? "healthy workload" : "other workload"), parts);
}

/** One table for programs: of the workloads, the unhealthy ones first, or of one workload's pods in trouble. */
function programTable({ kind }: OverviewScope, overview: Overview, bad: readonly WorkloadRow[]): readonly Piece[] {
  if (kind === "workload") return podTable(overview.troubled);
  const listed = [...bad, ...overview.workloads.filter(isWell).slice(0, Math.max(0, listedWhenWell - bad.length))];
  if (listed.length === 0) return [];
  const rows = listed.map((row) => renderRow(row, kind));
  return [{ kind: "table", columns, rows }, ...moreHealthy(overview.workloads.length - listed.length, kind)];
}

function moreHealthy(count: number, scope: OverviewScope["kind"]): readonly Piece[] {
  const toSee = scope === "cluster" ? "To see them, name a namespace." : "To see one, name it.";
  return count === 0 ? [] : [{ kind: "small", text: [`and ${counted(count, "more healthy workload")}. ${toSee}`] }];
}

/** Warns that the data is out of date. It goes before anything that could look current. */
function staleWarningParts({ cluster }: ClusterStatus, { live, asOf }: Overview): readonly Part[] {
  if (live) return [];
  const text = [bold("Out of date:"), ` ${cluster} is unreachable. This is from `, time(asOf), "."];
  return [{ kind: "text", icon: "warn", text }];
}

/** Shown only if the cluster's name does not include it. */
function formatEnvironment(status: ClusterStatus): string {
  return status.environment === status.cluster ? "" : ` (${status.environment})`;
}

function formatTitle(status: ClusterStatus): string {
  switch (status.scope.kind) {
    case "cluster":
      return status.cluster;
    case "namespace":
      return `${status.cluster}:${status.scope.namespace}`;
    case "workload":
      return `${status.cluster}:${status.scope.object.namespace}/${status.scope.object.name}`;
  }
}

/** Kept short, so that a phone also shows readiness and health. It uses kubectl's short kinds, and omits a known namespace. */
function renderRow(row: WorkloadRow, scope: OverviewScope["kind"]): readonly string[] {
  const kind = row.object.kind.shortNames[0] ?? row.object.kind.singular;
  const name = `${kind}/${row.object.name}`;
  return [
    scope === "namespace" ? name : `${row.object.namespace}/${name}`,
    `${row.ready}/${row.desired}`,
    row.health,
    formatImages(row),
  ];
}
