// The types of the validated configuration, which is loaded from one YAML file.

import type { ClusterName } from "../ids.ts";
import type { JsonObject } from "../json/json.ts";
import type { ArgoDestination } from "../kube/argo-destination.ts";
import type { NamedCommand } from "../named/command.ts";
import type { NamedQuery } from "../named/query.ts";
import type { PodCommandsConfig } from "../policy/pod-commands.ts";
import type { Policy } from "../policy/policy.ts";
import type { JobLimits } from "../ports/jobs.ts";
import type { AccessConfig } from "../records/access.ts";
import type { AfterChangeConfig } from "../records/after-change.ts";
import type { AgentsConfig } from "../records/agent.ts";
import type { IncidentsConfig } from "../records/incident.ts";
import type { PromotionConfig } from "../records/promotion.ts";
import type { WatchTopic } from "../records/watch.ts";
import type { Runbook } from "../runbooks/runbook.ts";
import type { AuthConfig } from "./auth.ts";
import type { DatabaseEntry } from "./databases.ts";
import type { DeclaredAdmin } from "./declared-admin.ts";
import type { Prices } from "./prices.ts";

export interface Config {
  /** The folder of the configuration file, from which plugins are found. Absent: the working directory. */
  readonly directory?: string;
  /** Distinguishes this bot from others in its clusters. If absent, its objects have the default names. */
  readonly installation?: string;
  readonly clusters: readonly ClusterConfig[];
  readonly channels: {
    /** Where cards go unless a rule says otherwise. Name or id. */
    readonly approvals: string;
    readonly audit: string;
    /** Each channel's default cluster and namespace for targets that are typed there. */
    readonly defaults: readonly {
      readonly channel: string;
      readonly cluster?: ClusterName;
      readonly namespace?: string;
    }[];
  };
  readonly command: string;
  readonly slackBlocks: "auto" | "basic";
  readonly onCall: OnCallConfig;
  /** The identities under which the bot runs unattended commands. */
  readonly accounts: readonly AccountConfig[];
  /** Commands that the bot runs on a schedule. */
  readonly reports: readonly ReportConfig[];
  readonly watches: WatchesConfig;
  readonly incidents: IncidentsConfig;
  readonly promotion: PromotionConfig;
  readonly helm: { readonly upgradeByDefault: boolean };
  /** One entry per cluster. Empty if the file has no price list. */
  readonly prices: readonly (Prices & { readonly cluster: string })[];
  readonly runbooks: readonly Runbook[];
  readonly podCommands: readonly NamedCommand[];
  /** The databases that people reach. The bot's own is `database`. */
  readonly databases: readonly DatabaseEntry[];
  readonly namedQueries: readonly NamedQuery[];
  readonly shortCommands: readonly ShortCommand[];
  /** The account that runs scheduled commands. null: nothing can be scheduled. */
  readonly schedules: { readonly account: string } | null;
  /**
   * The file's policy. Another one may be in force until this one is accepted. Its digest covers every part that needs
   * approval, including identity and clusters.
   */
  readonly policy: Policy;
  /** The validated parts of the file whose changes need approval. This is what is stored. */
  readonly policySource: JsonObject;
  /** The whole validated file. An accepted policy is reloaded within it. */
  readonly file: JsonObject;
  readonly audit: {
    /** The checkpoint store: a directory outside the data directory that receives every checkpoint. */
    readonly checkpoints: string;
  };
  /** Absent: the bot makes backups only if its environment names a directory. */
  readonly backup?: { readonly directory: string; readonly keep: number };
  /** null: everything is kept for ever. */
  readonly retention: RetentionConfig | null;
  readonly recordings: RecordingsConfig;
  readonly dataDirectory: string;
  readonly database: DatabaseConfig;
  readonly limits: {
    readonly manifestBytes: number;
    readonly manifestObjects: number;
    readonly slackGroupCacheTtlMs: number;
    /** The longest time for which somebody may delegate their groups. */
    readonly delegationMs: number;
    readonly votesPerMinute: number;
    readonly commandsPerMinute: number;
  };
  /** The roles for temporary access. */
  readonly access: AccessConfig;
  readonly http: {
    readonly port: number;
    readonly host: string;
    readonly admissionWebhook: boolean;
    readonly drainForMs: number;
  };
  readonly afterChange: AfterChangeConfig;
  readonly jobs: JobsConfig;
  readonly operations: OperationsConfig;
  /** The sign-in settings. null: nobody can sign in, and people are known only from Slack's directory. */
  readonly identity: IdentityConfig | null;
  /** null: there is no web page, and people act only while Slack answers. */
  readonly web: WebConfig | null;
  /** null if agents have no access. */
  readonly agents: AgentsConfig | null;
  /** Names in the policy that match nothing, each with its line and a suggestion. Absent: none. */
  readonly warnings?: readonly string[];
  /** The errors that keep the file from being accepted, although a store that holds it still starts. Absent: none. */
  readonly objections?: readonly ConfigError[];
}

export interface ConfigError {
  readonly file: string;
  /** Counted from 1. */
  readonly line: number;
  /** A path such as `policy.rules[3].when.verbs[0]`, or "" for the file as a whole. */
  readonly path: string;
  /** The value that was found, as shortened JSON. "" if something is missing. */
  readonly actual: string;
  /** One sentence: what is wrong and what would be right. */
  readonly message: string;
}

/** How long the content of finished requests and audit records is kept. */
export interface RetentionConfig {
  /** Counted from the end of a request. */
  readonly requestsMs: number;
  /** null: audit records keep their content forever. */
  readonly recordsMs: number | null;
  /** The directory that receives a copy before data is pruned. null: no copies. */
  readonly archive: string | null;
}

export interface RecordingsConfig {
  /** Counted from the end of a shell. */
  readonly keepForMs: number;
  /** The most output of one shell. */
  readonly outputMegabytes: number;
  /** The most that all recordings take in the database. */
  readonly totalMegabytes: number;
}

/** The concurrency of background jobs, and the queue that replicas share. */
export interface JobsConfig {
  readonly limits: JobLimits;
  /** The environment variable that holds the address of a Redis. */
  readonly redisUrlEnv: string;
  readonly redisCaFile: string | null;
  readonly redisPrefix: string;
}

/** Settings for monitoring the bot itself. */
export interface OperationsConfig {
  readonly port: number;
  readonly host: string;
  /** The operators' channel, by name or id. null: the audit channel. */
  readonly notifyChannel: string | null;
  readonly traces: TracesConfig | null;
}

export interface TracesConfig {
  /** An OTLP collector's address for traces. */
  readonly endpoint: string;
  /** Name of the environment variable that holds further headers. */
  readonly headersEnv: string | null;
  /** The percentage of requests whose trace is kept. */
  readonly percent: number;
}

/** The PostgreSQL settings. */
export interface DatabaseConfig {
  /** True if the file has the section. The bot then does not start without an address. */
  readonly isWanted: boolean;
  /** The environment variable that holds the address. */
  readonly urlEnv: string;
  readonly caFile: string | null;
  readonly connections: number;
  readonly connectTimeoutMs: number;
  readonly statementTimeoutMs: number;
  readonly lockTimeoutMs: number;
  readonly idleInTransactionTimeoutMs: number;
}

export const signingAlgorithms = ["RS256", "PS256", "ES256", "EdDSA"] as const;
type SigningAlgorithm = (typeof signingAlgorithms)[number];

export interface IdentityConfig {
  /** Where browsers reach the bot: an origin without a slash at its end, `https://ops.example.com`. */
  readonly baseUrl: string;
  /** The company's OpenID Provider. */
  readonly provider: {
    /** For people: "Example Corp sign-in". */
    readonly title: string;
    readonly issuer: string;
    readonly clientId: string;
    /** Name of the environment variable that holds it. */
    readonly clientSecretEnv: string;
    readonly scopes: readonly string[];
    /** The claim that holds groups. null: the provider reports none. */
    readonly groupsClaim: string | null;
    /** The only claims that are stored with a link. */
    readonly claims: readonly string[];
    /** The one algorithm of its ID tokens (RFC 7518, section 3.1). */
    readonly signingAlgorithm: SigningAlgorithm;
    /** Whether groups and claims are also read from the userinfo endpoint. */
    readonly asksUserinfo: boolean;
  };
  /** Sign in with Slack: the same Slack app's client. */
  readonly slack: { readonly clientId: string; readonly clientSecretEnv: string };
  /** Groups that were read longer ago than this have expired. */
  readonly groupMaxAgeMs: number;
  /** For this long after a sign-in, groups are renewed with a refresh token. If absent, no token is requested or stored. */
  readonly renewGroupsForMs?: number;
  /** How long a sign-in that met a step-up counts as fresh. */
  readonly stepUpFreshForMs: number;
  /** `baseUrl` may be http on the loopback: for the demo only. */
  readonly allowHttpLoopback: boolean;
}

export interface ClusterConfig {
  readonly name: ClusterName;
  readonly environment: string;
  readonly access:
    | {
        readonly kind: "kubeconfig";
        readonly file: string | null;
        readonly context: string | null;
        readonly exec?: ExecConfig;
      }
    | { readonly kind: "in-cluster" };
  /** The API server's address for people's own machines, and its CA file. Absent: the same as for the bot. */
  readonly publicServer?: { readonly url: string; readonly certificateAuthority?: string };
  readonly isDefault: boolean;
  /** Paths whose values may differ between two dry runs, e.g. a webhook's random annotation. */
  readonly unstablePaths: readonly string[];
  readonly watchTlsSecrets?: true;
  /** Where a read-only account reads Secrets for people who may not. */
  readonly secretReader?: { readonly namespaces: readonly string[] };
  readonly argoCd?: readonly ArgoDestination[];
  readonly podCommands?: PodCommandsConfig;
  readonly admins?: readonly DeclaredAdmin[];
  /** Maps people to users of this cluster. Without it, every call is made as the bot. */
  readonly impersonation?: ImpersonationConfig;
}

/** The exec plugin that the bot may run for a cluster. The kubeconfig must name the same. */
export interface ExecConfig {
  /** The program's absolute path. */
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Variables that take their value from the kubeconfig, or else from the bot's environment. */
  readonly passEnv: readonly string[];
}

/** How a linked person's sign-in becomes a user of the cluster. Prefixes may be empty. */
export interface ImpersonationConfig {
  readonly user: { readonly claim: string; readonly prefix: string };
  readonly groups: {
    /** `idp` uses the sign-in's groups. Any other value names the claim that holds the only group. */
    readonly from: string;
    readonly prefix: string;
    /** Glob patterns of the IdP's group names. Other groups are left out. null: all count. */
    readonly only: readonly string[] | null;
  } | null;
  readonly uidClaim: string | null;
  /** Maps each extra key to the claim that holds its value. */
  readonly extra: Readonly<Record<string, string>>;
  /** The identity for people who have not signed in. null: they are refused. */
  readonly unlinked: { readonly user: string; readonly groups: readonly string[] } | null;
  /** The configuration has no `identity`, so nobody can sign in. */
  readonly lacksSignIn?: true;
  /** The configuration's `installation`, which is part of the approved groups' names. */
  readonly installation?: string;
}

/** `user` and `groups` are its names in every cluster. */
export interface AccountConfig {
  readonly name: string;
  readonly title: string;
  readonly user: string;
  readonly groups: readonly string[];
}

export interface WatchesConfig {
  /** Absent: only channels with an account of their own can watch. */
  readonly account?: string;
  readonly channels: readonly WatchChannelConfig[];
  /** How many new messages a channel gets in ten minutes. */
  readonly limit: number;
}

export interface WatchChannelConfig {
  /** By name or id. */
  readonly channel: string;
  readonly account?: string;
  readonly watch: readonly {
    readonly clusters?: readonly string[];
    readonly namespace?: string;
    readonly workload?: string;
    readonly selector?: string;
    readonly topics?: readonly WatchTopic[];
  }[];
}

export interface ReportConfig {
  readonly name: string;
  readonly account: string;
  readonly command: string;
  /** By name or id. */
  readonly channel: string;
  /** ISO weekdays: Monday is 1. */
  readonly days: readonly number[];
  /** In place of `days`. In a shorter month it means the last day. */
  readonly dayOfMonth?: number;
  /** Minutes after local midnight. */
  readonly atMinute: number;
  readonly timeZone: string;
}

export interface OnCallConfig {
  readonly schedules: readonly ScheduleConfig[];
}

export type ScheduleConfig =
  | { readonly kind: "static"; readonly name: string; readonly rotation: RotationConfig }
  | (RemoteSchedule & {
      readonly kind: "ical";
      /** With `${NAME}` where an environment variable's value belongs. */
      readonly url: string;
    })
  | (RemoteSchedule & {
      readonly kind: "pagerduty";
      readonly schedule: string;
      /** The environment variable that holds the API key, unless `auth` has a credential. */
      readonly tokenEnv?: string;
      readonly api: string;
    });

interface RemoteSchedule {
  readonly name: string;
  readonly auth?: AuthConfig;
  /** The schedule provider's name for a person → Slack's member id. */
  readonly people: ReadonlyMap<string, string>;
  readonly refreshMs: number;
  readonly maxAgeMs: number;
  /** Whether its address may be in a private network. */
  readonly privateAddresses: boolean;
}

export interface RotationConfig {
  /** Slack's member ids, in the order of their turns. */
  readonly members: readonly string[];
  readonly zone: string;
  /** `YYYY-MM-DD`: the first member's first day. */
  readonly first: string;
  /** Minutes after local midnight. */
  readonly handoverMinute: number;
  readonly days: number;
  readonly overrides: readonly { readonly userId: string; readonly from: number; readonly until: number }[];
}

/** The inputs for checking a policy when it is loaded. */
export interface PolicyFacts {
  readonly policy: Policy;
  readonly clusters: readonly ClusterConfig[];
  /** Every verb of the bot. */
  readonly verbs: readonly string[];
  /** The verbs that request a change, and so can wait for approvals. Absent if unknown. */
  readonly changing?: readonly string[];
  /** Verb → the names of its parameters that rules see as `args`; absent where they are not known. */
  readonly params?: Readonly<Record<string, readonly string[]>>;
  /** The issuer of the sign-in. Absent if there is none or it is unknown. */
  readonly issuer?: string;
  readonly hasWebPage?: boolean;
  /** Names of the accounts. */
  readonly accounts?: readonly string[];
  /** Client ids of the agents that the configuration names. */
  readonly clients?: readonly string[];
  /** Every outside system of the bot; absent where they are not known. */
  readonly systems?: readonly string[];
  /** The names of the on-call schedules. If absent, no schedule name is refused. */
  readonly schedules?: readonly string[];
  /** The names of the named commands for `exec`, and of the named queries for `sql`. */
  readonly namedCommands?: readonly string[];
  readonly namedQueries?: readonly string[];
  /** The catalogue's roles and other systems; absent where they are not known. */
  readonly access?: Pick<AccessConfig, "roles" | "targets" | "clusterUsers">;
  /** Whether the file states explicitly if one person may count for several rules. */
  readonly setsOnePersonMeets?: boolean;
  /**
   * The current time, to find dates that have passed. Absent at start-up, so that no date keeps the bot from starting.
   */
  readonly now?: number;
}

/** A team's own word for a command, or for its beginning. */
export interface ShortCommand {
  readonly name: string;
  readonly command: string;
  /** "" if it has none. */
  readonly description: string;
}

/** A problem in a policy. `path` uses the file's keys, e.g. `policy.rules.3.when.verbs.0`. */
export interface PolicyProblem {
  readonly path: readonly (string | number)[];
  readonly message: string;
  /** The valid values, if there is a list of them. The nearest is suggested. */
  readonly known?: readonly string[];
  readonly actual?: string;
  /** The policy still loads, with a warning. An example is a name that matches nothing. */
  readonly isWarning?: true;
  /** A release accepted such policies. So it refuses a file, and a stored policy still loads. */
  readonly isObjection?: true;
}

/** A pure function. The policy may be loaded if the result holds only warnings. */
export type PolicyCheck = (facts: PolicyFacts) => readonly PolicyProblem[];

export interface WebConfig {
  /** An origin, exactly as browsers send it. */
  readonly baseUrl: string;
  readonly trustSlackAnswersForMs: number;
  readonly sessionLifetimeMs: number;
  /** Absent: while Slack is down, nobody can be told of a request. */
  readonly pager?: PagerConfig;
}

/** `url`, `headers` and `body` may hold placeholders. */
export interface PagerConfig {
  readonly url: string;
  readonly secretEnv?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
  readonly caFile?: string;
  readonly allowPrivateNetwork: boolean;
}
