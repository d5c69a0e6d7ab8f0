// What an outside system is to the bot: one value, from which configuration, checks, health and verbs follow.

import type { ClusterScope, ClusterView } from "../../core/config/cluster-scope.ts";
import type { Config } from "../../core/config/config.ts";
import type { Setting } from "../../core/config/settings.ts";
import type { AccessTarget } from "../../core/ports/access-targets.ts";
import type { ChangeMarks } from "../../core/ports/change-marks.ts";
import type { EffectsOf } from "../../core/ports/effects.ts";
import type { Gauge } from "../../core/ports/gauge.ts";
import type { LogSearch } from "../../core/ports/log-search.ts";
import type { ShiftSource } from "../../core/ports/on-call.ts";
import type { Pages } from "../../core/ports/pages.ts";
import type { Pipelines } from "../../core/ports/pipelines.ts";
import type { QueryEngine } from "../../core/ports/query-engine.ts";
import type { Signals } from "../../core/ports/signals.ts";
import type { TraceSearch } from "../../core/ports/trace-search.ts";
import type { Tracker } from "../../core/ports/tracker.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import type { Check } from "../../core/verbs/check.ts";
import type { Params } from "../../core/verbs/params.ts";
import type { JsonApi } from "../https/json.ts";
import { changeOf, type SystemChange } from "./change.ts";
import type { Logs } from "./log-search.ts";
import { readOf, type SystemRead } from "./read.ts";
import type { StandIn } from "./stand-in.ts";
import type { Traces } from "./trace-search.ts";

/** One server of a system, wherever the configuration names it. */
export interface Configured<Settings = undefined> {
  readonly name: string;
  /** For people: "Prometheus production". */
  readonly title: string;
  /** For the admin, who looks for it in the file: "access target github". */
  readonly called: string;
  /** With `${NAME}` where an environment variable's value belongs. */
  readonly url: string;
  /** The environment variable that holds the token; null: it asks for none. */
  readonly tokenEnv: string | null;
  /** Of a NATS server: the user whose password the token is. */
  readonly user?: string;
  readonly caFile: string | null;
  readonly privateAddresses: boolean;
  /** Those that it is about; empty: not known. */
  readonly clusters: readonly string[];
  /** Absent where its section has no cluster label. */
  readonly clusterScope?: ClusterScope;
  /** Of this system alone. */
  readonly settings: Settings;
}

export interface SystemDefinition<Port, Settings> {
  /** As the configuration and rules name it; its folder's name. */
  readonly name: string;
  /** For people. */
  readonly title: string;
  /** Its servers, where they stand in another section. Absent: it has a section of its own. */
  readonly configured?: (config: Config) => readonly Configured<Settings>[];
  /** What each server of its section has beside an address, a token and the like: an `object` of core/settings.ts. */
  readonly settings?: Setting<Settings>;
  /** Sent with every call. Absent: JSON is asked for. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Absent: `Bearer TOKEN`. */
  readonly authorization?: (token: string) => string;
  /** Whoever knows its whole address may read it: nobody is told the path. */
  readonly hasSecretAddress?: true;
  /** Calls nothing. `api` has the address, the credential and the certificates of one server. */
  readonly open: (api: JsonApi, settings: Settings, named?: (variable: string) => string | undefined) => Port;
  /** The same port, narrowed to a cluster. Its verbs, signals, gauge and pages get this one. */
  readonly inView?: (port: Port, view: ClusterView) => Port;
  /** The values that its recent data has for a label. `doctor` compares them with the configuration. */
  readonly labelValues?: (port: Port, label: string) => Promise<readonly string[] | Refusal>;
  /** null when it answers, takes the credential, and has what the configuration names of it. Changes nothing. */
  readonly examine: (port: Port) => Promise<Refusal | null>;
  /** false where `examine` asks nothing, so that nobody is told that it answers. Absent: true. */
  readonly isExamined?: (port: Port) => boolean;
  /** What approved requests may change there. Absent: it is only read. */
  readonly effects?: (port: Port) => EffectsOf;
  /** Of one that says who is on call. */
  readonly shifts?: (port: Port) => ShiftSource;
  /** Of one that keeps pods' logs: `search` asks it. */
  readonly logs?: (port: Port) => Logs;
  /** Of one that keeps traces of requests: `traces` asks it. */
  readonly traces?: (port: Port) => Traces;
  /** Of one that gives the values of a query: a runbook's metric step asks it. */
  readonly gauge?: (port: Port) => Gauge;
  /** Of one that knows how well things are: `diagnose` asks it. */
  readonly signals?: (port: Port) => Signals;
  /** Of one with pages about places in clusters: answers link to them. */
  readonly pages?: (port: Port) => Pages;
  /** Of one in which changes that ran are marked; null where that is not wanted. */
  readonly marks?: (port: Port) => ChangeMarks | null;
  /** Of one that runs CI and holds deployments until they are approved. */
  readonly pipelines?: (port: Port) => Pipelines;
  /** Of one whose workers `resize` sets. */
  readonly engine?: (port: Port) => QueryEngine;
  /** Of one in which follow-ups become tickets. */
  readonly tracker?: (port: Port) => Tracker;
  /** Of one in which people are made members for a time. */
  readonly members?: (port: Port) => AccessTarget;
  /** For the demo and the tests, which load it when they need it. */
  readonly standIn: () => Promise<StandIn<Settings>>;
}

/** A system of any port and settings, as the list holds it; only the seam calls it, each part with what the others gave. */
export interface AnySystem {
  readonly name: string;
  readonly title: string;
  readonly verbs: readonly AnyAction[];
  /** What it adds to `checks`. */
  readonly checks?: readonly Check[];
  readonly headers?: Readonly<Record<string, string>>;
  authorization?(token: string): string;
  readonly hasSecretAddress?: true;
  configured?(config: Config): readonly Configured<unknown>[];
  readonly settings?: Setting;
  open(api: JsonApi, settings: unknown, named?: (variable: string) => string | undefined): unknown;
  inView?(port: unknown, view: ClusterView): unknown;
  labelValues?(port: unknown, label: string): Promise<readonly string[] | Refusal>;
  examine(port: unknown): Promise<Refusal | null>;
  isExamined?(port: unknown): boolean;
  effects?(port: unknown): EffectsOf;
  shifts?(port: unknown): ShiftSource;
  logs?(port: unknown): LogSearch;
  traces?(port: unknown): TraceSearch;
  gauge?(port: unknown): Gauge;
  signals?(port: unknown): Signals;
  pages?(port: unknown): Pages;
  marks?(port: unknown): ChangeMarks | null;
  pipelines?(port: unknown): Pipelines;
  engine?(port: unknown): QueryEngine;
  tracker?(port: unknown): Tracker;
  members?(port: unknown): AccessTarget;
  standIn(): Promise<StandIn<unknown>>;
}

export interface System<Port, Settings> extends SystemDefinition<Port, Settings> {
  /** None, until its index.ts lists them. */
  readonly verbs: readonly AnyAction[];
  /** A verb that only reads there; the seam adds how one of several servers is meant. */
  readonly read: <P extends Params, F>(verb: SystemRead<Port, P, F>) => AnyAction;
  /** A verb that asks for a change there, which one of `effects` carries out. */
  readonly change: <P extends Params, F>(verb: SystemChange<Port, P, F>) => AnyAction;
}

export function defineSystem<Port, Settings = undefined>(
  system: SystemDefinition<Port, Settings>,
): System<Port, Settings> {
  return { ...system, verbs: [], read: (verb) => readOf(system, verb), change: (verb) => changeOf(system, verb) };
}
