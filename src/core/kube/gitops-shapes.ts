// Types for `Kube<T>` of Argo CD's and Flux's resources. They have only the fields that the bot reads.
import type { AnyKind } from "./fields.ts";
import type { StringMap } from "./shapes.ts";

type Strings<Name extends string> = Readonly<Record<Name, string>>;

export type GitOpsApp = ArgoApp | ArgoAppSet | FluxApp;

export interface ArgoApp extends AnyKind {
  readonly spec: ArgoAppSpec;
  readonly operation: ArgoOperation;
  readonly status: ArgoAppStatus;
}

export type ArgoSource = Strings<"repoURL" | "targetRevision" | "chart" | "path" | "ref">;

export interface ArgoSources {
  readonly source: ArgoSource;
  readonly sources: readonly ArgoSource[];
}

export interface ArgoRevisions {
  readonly revision: string;
  readonly revisions: readonly string[];
}

export type AppDestination = Strings<"server" | "name" | "namespace">;

type ArgoResource = Strings<"group" | "kind" | "namespace" | "name">;

export interface IgnoreRule {
  readonly name: string;
  readonly jsonPointers: readonly string[];
  readonly jqPathExpressions: readonly string[];
}

interface ArgoAppSpec extends ArgoSources {
  readonly project: string;
  readonly sourceHydrator: { readonly drySource: Omit<ArgoSource, "chart" | "ref"> };
  readonly destination: AppDestination;
  readonly ignoreDifferences: readonly (IgnoreRule &
    ArgoResource & { readonly managedFieldsManagers: readonly string[] })[];
  readonly syncPolicy: {
    readonly automated: Record<"enabled" | "prune" | "selfHeal", boolean>;
    readonly syncOptions: readonly string[];
    readonly retry: object;
  };
}

interface ArgoAppStatus {
  readonly reconciledAt: string;
  readonly conditions: readonly Strings<"type" | "message">[];
  readonly health: Strings<"status">;
  readonly sync: ArgoRevisions & Strings<"status">;
  readonly resources: readonly (ArgoResource & { readonly status: string; readonly requiresPruning: boolean })[];
  readonly history: readonly ArgoHistoryEntry[];
  readonly operationState: ArgoOperationState;
}

export type ArgoHistoryEntry = ArgoSources & ArgoRevisions & Strings<"deployStartedAt" | "deployedAt">;

export interface ArgoOperation {
  readonly sync: ArgoSources & ArgoRevisions & { readonly syncOptions: readonly string[]; readonly prune: boolean };
  readonly info: readonly Strings<"name" | "value">[];
  readonly initiatedBy: object;
  readonly retry: object;
}

export interface ArgoOperationState extends Strings<"phase" | "message" | "startedAt" | "finishedAt"> {
  readonly operation: ArgoOperation;
  readonly syncResult: ArgoRevisions & { readonly resources: readonly object[] };
}

export interface ArgoAppSet extends AnyKind {
  readonly spec: {
    readonly template: { readonly spec: ArgoAppSpec };
    readonly templatePatch: string;
    readonly generators: readonly object[];
    readonly ignoreApplicationDifferences: readonly IgnoreRule[];
    readonly syncPolicy: Strings<"applicationsSync">;
  };
}

export interface ArgoProject extends AnyKind {
  readonly spec: { readonly syncWindows: readonly SyncWindow[] };
}

export interface SyncWindow extends Strings<"kind" | "schedule" | "duration" | "timeZone" | "description"> {
  readonly applications: readonly string[];
  readonly clusters: readonly string[];
  readonly namespaces: readonly string[];
  readonly manualSync: boolean;
  readonly andOperator: boolean;
}

export type FluxApp = FluxKustomization | FluxHelmRelease;

export type FluxReference = Strings<"kind" | "namespace" | "name">;

interface FluxSpec extends Strings<"interval" | "targetNamespace"> {
  readonly suspend: boolean;
  readonly kubeConfig: object;
}

interface FluxStatus {
  readonly observedGeneration: number;
  readonly conditions: readonly Strings<"type" | "status" | "message">[];
  readonly inventory: { readonly entries: readonly Strings<"id">[] };
}

type FluxIgnoreRules = readonly { readonly paths: readonly string[] }[];

export interface FluxKustomization extends AnyKind {
  readonly spec: FluxSpec & {
    readonly sourceRef: FluxReference;
    readonly path: string;
    readonly prune: boolean;
    readonly deletionPolicy: string;
    readonly ignore: FluxIgnoreRules;
    readonly ignoreMissingComponents: boolean;
  };
  readonly status: FluxStatus & {
    readonly lastAppliedRevision: string;
    readonly lastAppliedOriginRevision: string;
    readonly history: readonly { readonly metadata: Strings<"revision" | "originRevision"> }[];
  };
}

export interface FluxHelmRelease extends AnyKind {
  readonly spec: FluxSpec & {
    readonly chart: { readonly spec: { readonly sourceRef: FluxReference } };
    readonly chartRef: FluxReference;
    readonly driftDetection: { readonly mode: string; readonly ignore: FluxIgnoreRules };
  };
  readonly status: FluxStatus & { readonly history: readonly Strings<"name" | "namespace" | "chartVersion">[] };
}

/** A GitRepository, OCIRepository, HelmRepository or HelmChart. */
export interface FluxSource extends AnyKind {
  readonly spec: {
    readonly suspend: boolean;
    readonly type: string;
    readonly url: string;
    readonly ref: StringMap;
    readonly include: readonly { readonly repository: Strings<"name"> }[];
  };
}

export interface ArtifactGenerator extends AnyKind {
  readonly spec: {
    readonly pathPattern: string;
    readonly sources: readonly (FluxReference & Strings<"alias">)[];
    readonly artifacts: readonly GeneratedArtifact[];
  };
  readonly status: { readonly inventory: readonly Strings<"name" | "namespace">[] };
}

export interface GeneratedArtifact extends Strings<"name" | "revision" | "originRevision"> {
  readonly copy: readonly ArtifactCopy[];
}

export type ArtifactCopy = Strings<"from" | "to" | "strategy">;
