// Renders running and queued Trino or Presto queries as a list that fits a phone.
import { bold, code, type Message, message, type Part, type Piece } from "../../core/messages/message.ts";
import { formatDuration } from "../../core/time/duration.ts";
import type { Query } from "./query.ts";

interface About {
  readonly product: string;
  /** The name of its workers' workload. */
  readonly cluster: string;
  readonly instance: string;
  /** The number of queries that `--over` and `--user` filtered out. */
  readonly leftOut: number;
}

/** The limit for running queries, and again for queued ones. */
const maxShown = 5;

export function queriesMessage(queries: readonly Query[], about: About): Message {
  const running = queries.filter(({ isQueued }) => !isQueued).toSorted((a, b) => ranMs(b) - ranMs(a));
  const queued = queries.filter(({ isQueued }) => isQueued).toSorted((a, b) => b.elapsedMs - a.elapsedMs);
  const title = `${about.cluster} (${about.product}): ${running.length} running, ${queued.length} queued`;
  const remarks = [
    ...(queries.length === 0 ? [] : ["Values and comments are left out of each query's text."]),
    ...(about.leftOut === 0 ? [] : [`Not counted: ${about.leftOut} that your filter leaves out.`]),
  ];
  return message(title, [
    { kind: "heading", text: title },
    ...listed("Running, the slowest first", running, about),
    ...listed("Queued, the longest wait first", queued, about),
    ...(remarks.length === 0 ? [] : [{ kind: "small", text: [remarks.join(" ")] } as const]),
  ]);
}

function listed(title: string, queries: readonly Query[], { instance }: About): readonly Part[] {
  if (queries.length === 0) return [];
  const rows = queries.slice(0, maxShown).map((query) => rowOf(query, instance));
  const toSee = "For one user's: `/ops queries --user USER`";
  return [
    { kind: "text", text: [bold(title)] },
    { kind: "list", rows, others: queries.length - rows.length, toSee },
  ];
}

function rowOf(query: Query, instance: string): readonly Piece[] {
  const kill = `kill query ${query.id} --instance ${instance}`;
  return [
    { kind: "text", text: [bold(query.user || "no user"), ` ${stateText(query)} `, code(query.id)] },
    { kind: "code", text: query.shape() || "(no text)" },
    { kind: "buttons", buttons: [{ action: "run-command", label: "Kill", value: kill }] },
  ];
}

const ranMs = ({ elapsedMs, queuedMs }: Query): number => elapsedMs - queuedMs;

export function stateText(query: Query): string {
  const { isQueued, elapsedMs, cpuMs, memoryBytes, group } = query;
  if (isQueued) return `queued for ${formatDuration(elapsedMs)}${group === "" ? "" : ` in the group ${group}`}`;
  const memory = Number((memoryBytes / 2 ** 30).toFixed(2));
  return `running for ${formatDuration(ranMs(query))}, CPU ${formatDuration(cpuMs)}, ${memory} GiB`;
}
