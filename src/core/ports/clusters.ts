// The port to Kubernetes clusters: find, read, dry-run, write and watch objects.

import type { ClusterName } from "../ids.ts";
import type { Json } from "../json/json.ts";
import type { Access, ClusterNames } from "../kube/access.ts";
import type { ArgoDestination } from "../kube/argo-destination.ts";
import type { AppRow } from "../kube/gitops-app.ts";
import type { Call, Kind, KubeObject, Locator, ObjectRef } from "../kube/kube.ts";
import type { KubeList, KubeTable, ListQuery, ReadQuery, Selectors, TableQuery } from "../kube/lists.ts";
import type { PodHistory } from "../kube/pod-past.ts";
import type { PodSummary } from "../kube/pod-summary.ts";
import type { PublicCertificate } from "../kube/public-certificate.ts";
import type { Person } from "../person.ts";
import type { PodCommandsConfig } from "../policy/pod-commands.ts";
import type { WatchedGoal } from "../records/plan.ts";
import type { EndFacts } from "../records/types/end-facts.ts";
import type { Refusal } from "../refusal.ts";
import type { WriteOptions, WriteOutcome } from "./cluster-writes.ts";
import type { OpenHelm } from "./helm.ts";
import type { ObjectListener, SubscribeOptions } from "./object-events.ts";
import type { ExecCall, ExecStart } from "./pod-exec.ts";
import type { TerminalCall, TerminalStart } from "./pod-terminal.ts";
import type { ChangesQuery, SeenChanges } from "./recent-changes.ts";

/**
 * Whose rights a call uses: the bot's own, or a person's by impersonation. An approved request adds `role` to the
 * person's groups, as `countersign:approved:<role>`. It applies to dry runs, writes and watching their result, never to
 * reads for display. `role`, or else `verb`, decides whether the Secret reader serves the person.
 */
export type Caller =
  | { readonly kind: "bot" }
  | { readonly kind: "person"; readonly person: Person; readonly role: string | null; readonly verb?: string };

export interface ClusterInfo {
  readonly name: ClusterName;
  readonly environment: string;
  readonly isDefault: boolean;
  readonly argoCd?: readonly ArgoDestination[];
  /** From the accepted configuration. Absent: no command runs in its pods. */
  readonly podCommands?: PodCommandsConfig;
}

export interface Clusters {
  all(): readonly ClusterInfo[];
  /** Returns null if no such cluster is configured. */
  get(name: string): Cluster | null;
  /**
   * Returns the same clusters with this caller's rights, whichever view it is called on. Discovery, `identity` and the
   * watch caches stay the bot's; cached answers are filtered by what the caller may list. Each call refuses with
   * `not-linked` for a person whom the cluster's mapping can't name. In a cluster without a mapping, everybody acts as
   * the bot. Cheap: it makes no call.
   */
  as(caller: Caller): Clusters;
}

/** The parts of a typed target. Each may be missing. */
export interface TargetQuery {
  readonly namespace?: string;
  readonly kind?: string;
  readonly name?: string;
  /** Once an object has the very name, longer names may be left out. That saves listing whole kinds. */
  readonly stopsAtExact?: true;
}

/**
 * One cluster as its caller sees it. Every method refuses with `cluster-unreachable`, `cluster-forbids` or `cluster-rejects`
 * where the server says so.
 */
export interface Cluster {
  readonly info: ClusterInfo;

  /** All kinds that the server serves, from discovery; kept for a minute (`last`: for ever), and looked up again for an unknown word. */
  kinds(age?: "last"): Promise<readonly Kind[] | Refusal>;
  /** Finds a kind by plural, singular, short name, kind or `resource.group`. A refusal suggests the nearest names. */
  kindOf(word: string): Promise<Kind | Refusal>;
  /** The kinds of a category such as `all`. None for any other word. */
  kindsInCategory(word: string): Promise<readonly Kind[]>;
  /** The kind of a manifest's apiVersion and kind; refuses when the cluster does not serve it. */
  kindOfManifest(apiVersion: string, kind: string): Promise<Kind | Refusal>;

  /**
   * Finds objects of the given resources (`deployments.apps`, …) that match the words and that the caller may list.
   * Workloads come from the watch caches, others from the server. Returns at most 50, exact names before prefixes.
   * Refuses if the caller may list none of the resources.
   */
  find(query: TargetQuery, resources: readonly string[]): Promise<readonly ObjectRef[] | Refusal>;
  /** Lists the namespaces that the caller may get. */
  namespaces(): Promise<readonly string[] | Refusal>;
  /** The namespaces in which the caller may list the kind, by access reviews. `[null]` means all. Refuses if there is none. */
  namespacesToList(kind: Kind): Promise<readonly (string | null)[] | Refusal>;

  /** One object, fresh from the server; null when there is none. Secret values are replaced before they leave the adapter. */
  read(object: ReadQuery): Promise<KubeObject | null | Refusal>;
  /** Returns the public fields of the certificate in a Secret, or null if there is none. The private key is never read. */
  certificateIn(secret: Locator): Promise<PublicCertificate | null | Refusal>;
  /** Returns the keys of a Secret whose value is one line that ends in a line break, and nothing else about the values. */
  lineBreaksIn(secret: Locator): Promise<readonly string[] | Refusal>;
  /** Returns the documents of these kinds from a Helm release's Secret, or null if it holds no release. Never returns Secrets. The result is for comparing, not for display. */
  helmManifestIn(secret: Locator, kinds: readonly string[]): Promise<string | null | Refusal>;
  /** The cluster's Helm releases. The code for them is loaded on first use. */
  readonly helm: OpenHelm;
  /** Reads a subresource such as `scale`, fresh from the server. */
  readSub(object: Locator, subresource: string): Promise<KubeObject | null | Refusal>;
  /**
   * Reads an object or subresource with the caller's role, to guard an approved call or to find out whether it landed.
   * Only `apply` shows the result, as the old state of an object that the person may apply.
   */
  readToWrite(object: Locator, subresource?: string): Promise<KubeObject | null | Refusal>;
  list(query: ListQuery): Promise<KubeList | Refusal>;
  /**
   * The same reads, for callers who accept an answer up to a second old. A recent read by somebody else is reused if
   * this caller may read it too. Never for planning or writing: a caller with a role always reads fresh.
   */
  readonly shared: Pick<Cluster, "read" | "list" | "table" | "logs">;
  /** Lists objects as the server's own Table, which is what kubectl prints. */
  table(query: TableQuery): Promise<KubeTable | Refusal>;
  /** The text has no colour codes, and is redacted by the rules for logs and for what is hidden in the pod's spec. */
  logs(query: LogQuery): Promise<LogText | Refusal>;
  /**
   * The values that are hidden in the spec of a pod, also of a deleted one. null means all. Makes no call. They come
   * from the bot's own watches, so use them only to redact.
   */
  specSecrets(namespace: string | null, pod: string | null): readonly string[];
  /** Pods' or nodes' usage; refuses with `no-metrics` where the metrics API is missing. */
  usage(resource: "pods" | "nodes", namespace: string | null, only?: Selectors): Promise<readonly Usage[] | Refusal>;
  /**
   * Checks whether the subject, with its role, has the access. Sends a (Self)SubjectAccessReview each time. It is only
   * a preview: the real call decides.
   */
  canI(subject: Caller, access: Access): Promise<Allowed | Refusal>;
  /**
   * Whether the caller, without its role, may read this, by an access review of the last 30 s. Where people act as the
   * bot it makes no call.
   */
  mayRead(access: Access): Promise<boolean | Refusal>;
  /**
   * Reviews every right that the call needs, and returns null if the caller, with its role, may send it. The bot itself
   * is not reviewed: the dry run shows what it may not do.
   */
  mayWrite(call: Call): Promise<Refusal | null>;

  /**
   * Checks by SubjectAccessReview whether this cluster user has the access. The bot's own rights never stand in for
   * somebody else's.
   */
  mayDo(subject: ClusterNames, access: Access): Promise<Allowed | Refusal>;
  /**
   * Issues a service account token with the caller's role (TokenRequest). It expires by itself and with the Secret that
   * it is bound to. Each call issues a new one. It goes only to its holder, is stored only encrypted, and is never
   * logged.
   */
  tokenFor(spec: TokenSpec): Promise<IssuedToken | Refusal>;

  /**
   * Returns the cached workloads and pods that the caller may list, without waiting. Returns null while no cache is
   * warm or the caller's rights (cached for at most 30 s) are not all known. Then call `loadOverview`.
   */
  overview(scope: OverviewScope): Overview | null;
  /**
   * Like `overview`, but first checks what the caller may list. null while no cache is warm. Refuses if the caller may
   * list nothing.
   */
  loadOverview(scope: OverviewScope): Promise<Overview | null | Refusal>;
  /** Reads from a watch that the first call starts. Use `list` if it returns null: no watch yet, or the caller may not list them. */
  watchedApps(kind: Kind, namespace: string | null): Promise<readonly AppRow[] | null>;
  /** Returns the changes that the watches saw in the last day, limited to what the caller may list. */
  changes(query: ChangesQuery): Promise<SeenChanges | Refusal>;
  /**
   * Reports each change of a resource (`pods`, `jobs.batch`) in all namespaces, until the signal aborts. It watches with
   * the bot's own rights, so any other caller gets `unavailable`.
   */
  subscribe(resource: string, listener: ObjectListener, options: SubscribeOptions): Promise<void>;

  /** Only during a planning: says that these objects will be read, so that a list can answer for many of them. */
  readonly readAhead?: (objects: readonly Locator[]) => Promise<void>;
  /**
   * Sends the call as a server-side dry run (dryRun=All, fieldValidation=Strict). Returns what would be stored, or a refusal.
   * `read` is the object as `read` has returned it. While that is current, an apply need not read it again.
   */
  preview(call: Call, read?: KubeObject): Promise<KubeObject | null | Refusal>;
  /**
   * Redacts a value for people. Values of the Secrets that this caller's view has read or sent become tags, and so do
   * copies of manifests that tools keep. Returns the same value if there is nothing to hide.
   */
  hide<T extends Json>(value: T): T;
  /**
   * Sends the call once, with the version fields of `fresh` put in by its guard and the request's annotation. Never retried:
   * an `unknown` outcome means the call may or may not have landed, and only reading tells.
   */
  write(call: Call, options: WriteOptions): Promise<WriteOutcome>;
  /** Starts a command in a pod with the caller's role. The call is never sent twice, whatever the answer. */
  exec(call: ExecCall): Promise<ExecStart>;
  /** Like `exec`, for a process with a terminal. */
  terminal(call: TerminalCall): Promise<TerminalStart>;
  /** Cleans up what sending left on the object, once the call has landed and that is recorded. Idempotent. */
  finish(call: Call, options: Pick<WriteOptions, "requestId" | "deadlineMs">): Promise<void>;
  /**
   * Watches a goal with the caller's role until it is reached, it fails or the signal aborts. Reports progress as it
   * changes. An object that was deleted and recreated is never watched. `onState` gets each state that is judged.
   */
  follow(
    goal: WatchedGoal,
    signal: AbortSignal,
    progress: (step: Progress) => void,
    onState?: (object: KubeObject) => void,
  ): Promise<GoalOutcome>;
  /**
   * Identifies the cluster whatever its address, by the uid of its kube-system namespace. Refuses with
   * `cluster-replaced` if it is not the one accepted under this name. Gives the last answer, unless asked for a fresh one.
   */
  identity(age?: "fresh"): Promise<string | Refusal>;
  /** Asks the cluster for the bot's own user and groups, whoever the caller is. null if it does not say. */
  readonly botNames?: () => Promise<ClusterNames | null>;
  /** Whether a call has just timed out, and none was answered since. Whoever can do without the cluster need not wait again. */
  readonly isSilent?: () => boolean;
  /** Reports whether the API server is reachable, and its version. */
  health(): Promise<ClusterHealth>;
}

/** A Certificate or a TLS Secret that has expired or soon will. */
export interface Expiry {
  readonly object: ObjectRef;
  readonly endsAt: number;
}

export type { KubeList, KubeTable, ListQuery, Selectors, TableQuery };

export interface LogQuery {
  readonly namespace: string;
  readonly pod: string;
  readonly container?: string;
  readonly previous: boolean;
  readonly sinceSeconds?: number;
  /** Only lines before this time. The log is then read from its start, or from `sinceSeconds`. */
  readonly untilMs?: number;
  /** Also returns `stamps`. */
  readonly timestamps?: boolean;
  /** The pod as this caller has just read it, which saves reading it again. Not for `shared`. */
  readonly podObject?: KubeObject;
  readonly tailLines: number;
  readonly limitBytes: number;
  /** Unredacted, and with validation results, which hold table rows. Only for evaluation: never show or store them. */
  readonly withRows?: true;
  /**
   * Gets the whole log as it comes, unredacted. The limits don't apply then, and the result has no text. Not for `shared`.
   * Without it, the log of a command's container is refused.
   */
  readonly whole?: (chunk: Uint8Array) => void;
}

export interface LogText {
  readonly container: string;
  readonly text: string;
  /** With `timestamps`: the time of each line of the text. */
  readonly stamps?: readonly string[];
  /** True when `limitBytes` or `tailLines` left lines out. */
  readonly more: boolean;
  /** With `untilMs`: the read stopped before that time, so the last lines of the period are missing. */
  readonly endsEarly?: true;
  /** With `previous`: the node has removed that run, and this is the next one, which has ended too. */
  readonly isLatestRun?: true;
  /** How many lines were too long, so that only their start is in the text. */
  readonly shortened?: number;
}

export interface Usage {
  readonly namespace: string | null;
  readonly name: string;
  readonly container: string | null;
  readonly cpuMillicores: number;
  readonly memoryBytes: number;
}

export interface Allowed {
  readonly allowed: boolean;
  readonly reason: string;
}

export interface TokenSpec {
  readonly namespace: string;
  readonly serviceAccount: string;
  readonly secret: { readonly name: string; readonly uid: string };
  /** At least 600: the API server refuses less. */
  readonly expiresInSeconds: number;
}

export interface IssuedToken {
  readonly token: string;
  /** The expiry that the server reported, in ms. */
  readonly expiresAt: number;
  /** The server's address for a client and, below, its CA in PEM (null: the default CAs). */
  readonly server: string;
  readonly certificateAuthority: string | null;
  /** The name in the server's certificate, if it differs from the address. */
  readonly tlsServerName?: string;
  readonly proxyUrl?: string;
}

export type OverviewScope =
  | { readonly kind: "cluster" }
  | { readonly kind: "namespace"; readonly namespace: string }
  | { readonly kind: "workload"; readonly object: ObjectRef };

export interface Overview {
  /** When the cache last heard from the server, in ms; the answer says how old it is. */
  readonly asOf: number;
  /** False while a watch is broken: rows are then the last known ones. */
  readonly live: boolean;
  /** True when the caller may not list all of what the scope names: the rest is neither shown nor counted. */
  readonly isPartial: boolean;
  /** null when the caller may not list nodes. */
  readonly nodes: { readonly ready: number; readonly total: number } | null;
  readonly workloads: readonly WorkloadRow[];
  readonly pods: PodCounts;
  /** Unhealthy pods, worst first. */
  readonly troubled: readonly UnhealthyPod[];
  /** When a pod that is still starting or ending will next count as unhealthy, in ms. Never shown. */
  readonly graceEndsAt?: number;
  /** Recent restarts, evictions and losses of readiness, also of pods that are ready or gone. Absent if there are none. */
  readonly pasts?: readonly PodHistory[];
  /** All pods of a workload. */
  readonly eachPod?: readonly PodSummary[];
  /** Returns the labels and ports of a watched workload's pod template. Never shown. */
  readonly templateOf?: (workload: ObjectRef) => KubeObject | undefined;
  /** The namespaces in which Argo Rollouts runs pods. Never shown: the caller may not see them all. */
  readonly rolloutNamespaces?: readonly string[];
  /** The certificates that expire, the soonest first. It is absent if the caller may list none. */
  readonly expiries?: readonly Expiry[];
}

export interface WorkloadRow {
  readonly object: ObjectRef;
  readonly desired: number;
  readonly ready: number;
  readonly updated: number;
  readonly available: number;
  readonly paused: boolean;
  readonly images: readonly string[];
  /** Only `status` finds `no-endpoints` and `port-mismatch`. */
  readonly health: WorkloadHealth;
  readonly statusText: string;
  /** Its rollout has exceeded the progress deadline. */
  readonly isLate?: true;
  /** For a paused Argo Rollout: the new revision's share in percent, and whether a step or a person paused it. */
  readonly pause?: { readonly weight: number; readonly isPlanned: boolean };
}

export type WorkloadHealth =
  "healthy" | "progressing" | "degraded" | "stuck" | "paused" | "scaled-to-zero" | "no-endpoints" | "port-mismatch";

export interface PodCounts {
  readonly total: number;
  readonly ready: number;
  readonly pending: number;
  readonly failed: number;
}

export interface UnhealthyPod {
  readonly namespace: string;
  readonly name: string;
  /** Its workload, such as `Deployment/checkout`, or "" if it has no controller. */
  readonly workload: string;
  /** `CrashLoopBackOff`, `ImagePullBackOff`, `Pending`, … */
  readonly reason: string;
  readonly restarts: number;
  readonly sinceMs: number;
  /** How a container that is not ready last ended, as `OOMKilled 137`. */
  readonly lastEnd?: string;
  /** The pod has failed permanently, like an evicted pod. */
  readonly hasEnded?: true;
}

export interface Progress {
  readonly done: number;
  readonly total: number;
  /** kubectl's sentence: "2 of 3 updated replicas are available". */
  readonly message: string;
  /** A broken pod that is replaced only once it is deleted. */
  readonly broken?: ObjectRef;
  /** If nothing else is seen for this long, the result is "not confirmed", or with `fails` a failure, with this message. */
  readonly waitLimit?: { readonly ms: number; readonly message: string; readonly fails?: true };
}

export type GoalOutcome =
  | { readonly kind: "reached"; readonly message: string; readonly facts?: EndFacts }
  | { readonly kind: "failed"; readonly message: string }
  /** With `isUnknown`, nothing can tell the result later either, and the request ends as `unknown`. */
  | { readonly kind: "aborted"; readonly message: string; readonly isUnknown?: true; readonly facts?: EndFacts };

interface ClusterHealth {
  readonly reachable: boolean;
  readonly version: string;
  readonly message: string;
}
