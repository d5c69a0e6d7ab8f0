// Types for the checks of `countersign doctor`: their input, and the findings that they return.

import type { RunningBot } from "../../app/server/control-client.ts";
import type { Config } from "../../core/config/config.ts";
import type { GroupConfig } from "../../core/policy/policy.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import type { Api } from "../../integrations/slack/clients.ts";
import type { Directory } from "../../integrations/slack/directory.ts";
import type { SlackProbeResult } from "../../integrations/slack/probe.ts";
import type { NamedDatabase } from "../database.ts";
import type { WorkloadOptions } from "./workload-options.ts";

export interface Finding {
  readonly level: "ok" | "warn" | "fail";
  /** A few words that name what was checked. */
  readonly what: string;
  /** A sentence that says what the check found. */
  readonly saw: string;
  /** A sentence that says what to do; "" when nothing needs to be done. */
  readonly fix: string;
}

/** The input of every check; each part is fetched once. */
export interface CheckContext {
  readonly config: Config;
  readonly slack: Slack | null;
  readonly clusters: readonly InspectedCluster[];
  /** The bot that runs on the data directory, or null if none does. */
  readonly bot: RunningBot | null;
  /** This is null if the store is a file in the data directory. */
  readonly database: NamedDatabase | null;
  readonly env: NodeJS.ProcessEnv;
  /** Looks up secrets by the environment variable names in the configuration. */
  readonly secrets: { readonly named?: (name: string) => string | undefined };
  /** The namespace of the bot's service account, by cluster; null where it is unknown. */
  readonly botNamespaces?: ReadonlyMap<string, string | null>;
  /** What `--workloads` asks for; null in a plain run. */
  readonly workloads?: WorkloadOptions | null;
}

export interface Slack {
  readonly auth: SlackProbeResult;
  /** Set only when the bot's token is valid. */
  readonly open: {
    /** This client caches its answers and waits out rate limits. */
    readonly api: Api;
    /** For calls that change something. */
    readonly uncached: Api;
    /** Builds a directory of these groups only, so that a broken group does not hide the status of the others. */
    readonly directory: (groups: readonly GroupConfig[]) => Directory;
  } | null;
}

export type Check = (context: CheckContext) => Promise<readonly Finding[]>;

export const ok = (what: string, saw: string): Finding => ({ level: "ok", what, saw, fix: "" });
export const warn = (what: string, saw: string, fix: string): Finding => ({ level: "warn", what, saw, fix });
export const fail = (what: string, saw: string, fix: string): Finding => ({ level: "fail", what, saw, fix });
