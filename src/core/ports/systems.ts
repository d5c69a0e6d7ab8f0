// The port through which verbs find the configured outside systems and their capabilities.

import type { ClusterScope } from "../config/covered-clusters.ts";
import { pipelineSystem } from "../records/ci.ts";
import type { Refusal } from "../refusal.ts";
import type { ChangeMarks } from "./change-marks.ts";
import type { Database } from "./databases.ts";
import type { Gauge } from "./gauge.ts";
import type { GitRepository } from "./git.ts";
import type { LogSearch } from "./log-search.ts";
import type { Pages } from "./pages.ts";
import type { NamedGate, Pipelines } from "./pipelines.ts";
import { type QueryEngine, queryEngineSystem } from "./query-engine.ts";
import type { Signals } from "./signals.ts";
import type { TraceSearch } from "./trace-search.ts";
import type { Tracker } from "./tracker.ts";

export type ResourceName = { readonly name: string; readonly workspace: string };

/** One server of a system: for instance the Prometheus of one cluster. */
export interface SystemInstance {
  /** The name in the configuration and in `--instance`. */
  readonly name: string;
  /** In plans and records: `alertmanager`, `alertmanager/production`. */
  readonly key: string;
  /** For people: "Prometheus production". */
  readonly title: string;
  /** The clusters that it covers. Empty if unknown. */
  readonly clusters: readonly string[];
  /** Tells the data of its clusters apart. */
  readonly clusterScope: ClusterScope;
  /** The client that the system's integration built. Only that integration knows its type. */
  readonly port: unknown;
  readonly pipelines?: Pipelines;
  readonly engine?: QueryEngine;
  readonly database?: Database;
  /** Lists the resources that people can name in commands. */
  readonly resources?: () => Promise<readonly ResourceName[] | Refusal>;
}

/** A server that stores pod logs. */
export interface LogServer extends SystemInstance {
  /** The system's name, as rules use it. */
  readonly system: string;
  readonly logs: LogSearch;
}

/** A server that stores request traces. */
export interface TraceServer extends SystemInstance {
  readonly system: string;
  readonly traces: TraceSearch;
}

/** A server that evaluates metric queries. */
export interface GaugeServer extends SystemInstance {
  readonly system: string;
  readonly gauge: Gauge;
}

/** A server that reports alerts and symptoms. */
export interface SignalServer extends SystemInstance {
  readonly system: string;
  readonly signals: Signals;
}

/** A server with pages, such as dashboards, about parts of clusters. */
export interface PageServer extends SystemInstance {
  readonly system: string;
  readonly pages: Pages;
}

/** A server in which executed changes are marked. */
export interface MarkServer extends SystemInstance {
  readonly marks: ChangeMarks;
}

/** The issue tracker in which follow-ups become tickets. */
export interface TrackerServer extends SystemInstance {
  readonly tracker: Tracker;
}

export interface Systems {
  /** Lists the servers of one system, in the configuration's order. */
  instances(system: string): readonly SystemInstance[];
  /** The log servers of all systems, in the same order. */
  logs(): readonly LogServer[];
  traces(): readonly TraceServer[];
  /** For a verb, filtered like `signals`. */
  gauges(): readonly GaugeServer[];
  /** Only the servers that a policy rule lets the requester read. */
  signals(): readonly SignalServer[];
  /** Filtered like `signals`. */
  pages(): readonly PageServer[];
  marks(): readonly MarkServer[];
  tracker(): TrackerServer | null;
  repositories(): readonly GitRepository[];
}

/** For a bot without outside systems. */
export const noSystems: Systems = {
  instances: () => [],
  logs: () => [],
  traces: () => [],
  gauges: () => [],
  signals: () => [],
  pages: () => [],
  marks: () => [],
  tracker: () => null,
  repositories: () => [],
};

export interface EngineServer extends Pick<SystemInstance, "name"> {
  /** The cluster in which its workers run. */
  readonly cluster: string;
  readonly engine: QueryEngine;
}

export function listEngines(systems: Pick<Systems, "instances">): readonly EngineServer[] {
  return systems
    .instances(queryEngineSystem)
    .flatMap(({ name, clusters: [cluster], engine }) => (engine && cluster ? [{ name, cluster, engine }] : []));
}

export function listGates(systems: Systems): readonly NamedGate[] {
  return systems
    .instances(pipelineSystem)
    .flatMap(({ name, pipelines }) => (pipelines?.gate ? [{ ...pipelines.gate, instance: name }] : []));
}
