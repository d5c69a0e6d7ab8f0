// Defines an outside system as one value, from which its configuration, health checks and verbs are derived.

import type { AuthConfig } from "../../core/config/auth.ts";
import type { ClusterView } from "../../core/config/cluster-scope.ts";
import type { Config } from "../../core/config/config.ts";
import type { ClusterScope } from "../../core/config/covered-clusters.ts";
import type { Setting } from "../../core/config/settings.ts";
import type { AccessTarget } from "../../core/ports/access-targets.ts";
import type { ChangeMarks } from "../../core/ports/change-marks.ts";
import type { EffectMethods } from "../../core/ports/effects.ts";
import type { Gauge } from "../../core/ports/gauge.ts";
import type { GitRepository } from "../../core/ports/git.ts";
import type { ShiftSource } from "../../core/ports/on-call.ts";
import type { Pages } from "../../core/ports/pages.ts";
import type { Pipelines } from "../../core/ports/pipelines.ts";
import type { QueryEngine } from "../../core/ports/query-engine.ts";
import type { Signals } from "../../core/ports/signals.ts";
import type { ResourceName } from "../../core/ports/systems.ts";
import type { Tracker } from "../../core/ports/tracker.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { OwnSecrets } from "../../core/secrets/own-secrets.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import type { Check } from "../../core/verbs/check.ts";
import type { Params } from "../../core/verbs/params.ts";
import type { JsonApi } from "../https/json.ts";
import { defineChangeVerb, type SystemChange } from "./change.ts";
import type { Logs } from "./log-search.ts";
import { defineReadVerb, type SystemRead } from "./read.ts";
import type { Traces } from "./trace-search.ts";

/** One server of a system, wherever the configuration names it. */
export interface ConfiguredServer<Settings = undefined> {
  /** The secrets that must not be sent to it. Defaults to the bot's usual variables and files. */
  readonly ownSecrets?: OwnSecrets;
  readonly name: string;
  /** For people: "Prometheus production". */
  readonly title: string;
  /** Its name in messages to the admin, who looks for it in the config file: "access target github". */
  readonly called: string;
  /** With `${NAME}` where an environment variable's value belongs. */
  readonly url: string;
  /** The environment variable that holds the token. null if the server needs none. */
  readonly tokenEnv: string | null;
  readonly auth?: AuthConfig | undefined;
  /** For a NATS server: the user whose password the token is. */
  readonly user?: string;
  readonly caFile: string | null;
  readonly privateAddresses: boolean;
  /** The clusters that it covers; empty if unknown. */
  readonly clusters: readonly string[];
  /** Absent where its section has no cluster label. */
  readonly clusterScope?: ClusterScope;
  /** The settings that are specific to this system. */
  readonly settings: Settings;
}

export interface SystemDefinition<Port, Settings> {
  /** Its name in the configuration and in rules, and the name of its folder. */
  readonly name: string;
  /** The display name. */
  readonly title: string;
  /** Reads its servers from another section of the configuration. Without it, the system gets a section of its own. */
  readonly configured?: (config: Config) => readonly ConfiguredServer<Settings>[];
  /** The settings of each server besides URL, token and the like: an `object` of core/settings.ts. */
  readonly settings?: Setting<Settings>;
  /** Sent with every call. By default the client asks for JSON. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Builds the Authorization header. The default is `Bearer TOKEN`. */
  readonly authorization?: (token: string) => string;
  /** The URL itself grants access, so its path is never shown. */
  readonly hasSecretAddress?: true;
  /** Calls nothing. `api` has the address, the credential and the certificates of one server. */
  readonly open: (
    api: JsonApi,
    settings: Settings,
    named?: (variable: string, use?: "incoming") => string | undefined,
  ) => Port;
  /** The same port, narrowed to a cluster. Its verbs, signals, gauge and pages get this one. */
  readonly inView?: (port: Port, view: ClusterView) => Port;
  /** The values that its recent data has for a label. `doctor` compares them with the configuration. */
  readonly labelValues?: (port: Port, label: string) => Promise<readonly string[] | Refusal>;
  /**
   * The health check: null if the server answers, accepts the credential and has what is configured. Changes nothing.
   */
  readonly examine: (port: Port) => Promise<Refusal | null>;
  /** False if `examine` makes no call, so that the server is not reported as answering. Default: true. */
  readonly isExamined?: (port: Port) => boolean;
  /** The changes that approved requests may make there. Without it, the system is read-only. */
  readonly effects?: (port: Port) => EffectMethods;
  /** For a system with on-call schedules. */
  readonly shifts?: (port: Port) => ShiftSource;
  /** For a system that stores pod logs. `search` uses it. */
  readonly logs?: (port: Port) => Logs;
  /** For a system that stores traces. `traces` uses it. */
  readonly traces?: (port: Port) => Traces;
  /** For a system that evaluates metric queries. A runbook's metric step uses it. */
  readonly gauge?: (port: Port) => Gauge;
  /** For a system that reports health signals. `diagnose` uses it. */
  readonly signals?: (port: Port) => Signals;
  /** For a system with web pages about parts of a cluster. Answers link to them. */
  readonly pages?: (port: Port) => Pages;
  /** For a system in which executed changes are marked; null if that is turned off. */
  readonly marks?: (port: Port) => ChangeMarks | null;
  /** For a CI system that holds deployments until they are approved. */
  readonly pipelines?: (port: Port) => Pipelines;
  /** For a query engine whose workers `resize` sets. */
  readonly engine?: (port: Port) => QueryEngine;
  /** For a system whose resources `status` and other verbs find by name. */
  readonly resources?: (port: Port) => Promise<readonly ResourceName[] | Refusal>;
  /** For an issue tracker, in which follow-ups become tickets. */
  readonly tracker?: (port: Port) => Tracker;
  /** For a Git host: its configured repositories. */
  readonly repositories?: (port: Port) => readonly Omit<GitRepository, "system" | "identity" | "clusters">[];
  /** For a system that grants temporary membership. */
  readonly members?: (port: Port) => AccessTarget;
}

/**
 * A system with its port and settings types erased, for the list of systems.
 * Only the code in this folder calls it, and passes each member what the others returned.
 */
export interface AnySystem {
  readonly name: string;
  readonly title: string;
  readonly verbs: readonly AnyAction[];
  /** What it adds to `checks`. */
  readonly checks?: readonly Check[];
  readonly headers?: Readonly<Record<string, string>>;
  authorization?(token: string): string;
  readonly hasSecretAddress?: true;
  configured?(config: Config): readonly ConfiguredServer<unknown>[];
  readonly settings?: Setting;
  open(api: JsonApi, settings: unknown, named?: (variable: string, use?: "incoming") => string | undefined): unknown;
  inView?(port: unknown, view: ClusterView): unknown;
  labelValues?(port: unknown, label: string): Promise<readonly string[] | Refusal>;
  examine(port: unknown): Promise<Refusal | null>;
  isExamined?(port: unknown): boolean;
  effects?(port: unknown): EffectMethods;
  shifts?(port: unknown): ShiftSource;
  logs?(port: unknown): Logs;
  traces?(port: unknown): Traces;
  gauge?(port: unknown): Gauge;
  signals?(port: unknown): Signals;
  pages?(port: unknown): Pages;
  marks?(port: unknown): ChangeMarks | null;
  pipelines?(port: unknown): Pipelines;
  engine?(port: unknown): QueryEngine;
  resources?(port: unknown): Promise<readonly ResourceName[] | Refusal>;
  tracker?(port: unknown): Tracker;
  repositories?(port: unknown): readonly Omit<GitRepository, "system" | "identity" | "clusters">[];
  members?(port: unknown): AccessTarget;
}

export interface System<Port, Settings> extends SystemDefinition<Port, Settings> {
  /** Empty until the system's index.ts lists them. */
  readonly verbs: readonly AnyAction[];
  /** Defines a read-only verb. The choice among several servers is added to it. */
  readonly read: <P extends Params, F>(verb: SystemRead<Port, P, F>) => AnyAction;
  /** Defines a verb that requests a change, which one of `effects` executes. */
  readonly change: <P extends Params, F>(verb: SystemChange<Port, P, F>) => AnyAction;
}

export function defineSystem<Port, Settings = undefined>(
  system: SystemDefinition<Port, Settings>,
): System<Port, Settings> {
  return {
    ...system,
    verbs: [],
    read: (verb) => defineReadVerb(system, verb),
    change: (verb) => defineChangeVerb(system, verb),
  };
}
