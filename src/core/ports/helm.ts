// The port to the Helm releases of one cluster, with the caller's rights.
// Only `render`, `openChart` and `run` need the `helm` program.

import type { JsonObject } from "../json/json.ts";
import type { KubeObject } from "../kube/kube.ts";
import type { Assignment, PinnedChart, ReleaseChange, ReleaseName, StoredIntegers } from "../records/helm.ts";
import type { Refusal } from "../refusal.ts";
import type { ChartRepository, ChartVersion } from "./chart-repositories.ts";
import type { Manifests } from "./manifests.ts";

/** The metadata of a revision's Secret. */
export interface RevisionHead extends ReleaseName {
  readonly revision: number;
  readonly uid: string;
  readonly status: string;
  readonly createdAt: number;
  /** The program that wrote it last, or "". */
  readonly manager: string;
  /** The request of this bot that wrote it last, and its requester, or "". */
  readonly request: string;
  readonly requester: string;
}

export interface RevisionSummary {
  readonly chart: string;
  readonly appVersion: string;
  /** Without the text of an error, which may quote a secret. */
  readonly description: string;
}

export interface ReleaseHook {
  readonly object: KubeObject;
  readonly events: readonly string[];
  /** The phase of its last run: Running, Succeeded, Failed, Unknown or "". */
  readonly phase: string;
}

/**
 * The values of Secrets are replaced by tags. Pass objects and values through `show` and `showValues` before anybody
 * sees them.
 */
export interface ReleaseContent extends RevisionSummary {
  readonly objects: readonly KubeObject[];
  readonly hooks: readonly ReleaseHook[];
  readonly values: JsonObject;
  readonly defaults: JsonObject;
  /** The chart's version. */
  readonly version: string;
  /** Whether Helm writes its objects with server-side apply. */
  readonly isServerSide: boolean;
  /** The chart itself has files in `crds/`. Helm stores nothing of its subcharts. */
  readonly hasCrds?: boolean;
  readonly fingerprint: string;
  /** Without the hooks of tests and installations. An upgrade runs neither, and many have random names. */
  readonly upgradeFingerprint: string;
}

export interface RenderedRelease extends ReleaseContent {
  /** `run` needs these two for the same result. Without `pin`, the chart is the stored one. */
  readonly storedIntegers: StoredIntegers;
  readonly pin: PinnedChart | undefined;
  /** The new version has files in `crds/` that the running one lacks. */
  readonly hasOtherCrds: boolean;
  /** Whether a render with unchanged values already gives a different checksum annotation than the stored one. */
  readonly renewsChecksums: boolean;
  /** The texts of the running chart's templates, without those of its subcharts. */
  readonly templates: () => readonly string[];
}

export interface UpgradeSpec {
  readonly assignments: readonly Assignment[];
  /** The chart's version. Defaults to the running one. */
  readonly version: string | undefined;
  readonly repositories: readonly ChartRepository[];
  /** Set when a request is planned again. A different archive with this version is refused. */
  readonly approved: PinnedChart | undefined;
  /** The result is only compared, and never run, so it is not rendered a second time. */
  readonly isTrial?: true;
}

export interface InstallSpec {
  readonly repository: ChartRepository;
  readonly chart: ChartVersion;
  readonly assignments: readonly Assignment[];
  /** Set when a request is planned again. A different archive with this version is refused. */
  readonly approved: PinnedChart | undefined;
}

/** Neither function writes. */
export interface InstallableChart {
  readonly pin: PinnedChart;
  /** The objects in the `crds` folders of the chart, and of the subcharts that the values leave on. */
  crds(): Promise<readonly KubeObject[] | Refusal>;
  /** Refuses if two renders differ in more than the values of Secrets and their checksums. */
  render(): Promise<RenderedInstall | Refusal>;
}

/** It has only the hooks of an installation, and placeholders for what the chart draws at random. */
export interface RenderedInstall extends ReleaseContent {
  readonly randomLines: readonly number[];
  /** The keys of Secrets on these lines. */
  readonly randomKeys: readonly string[];
}

export interface HelmRun {
  readonly requestId: string;
  readonly requester: string;
  /** Checked before the revision is stored and before each object is written. */
  readonly checkBeforeSend: () => Promise<string | null>;
}

export interface Helm {
  /** The newest revision of each release. With `onPartial`, a list of all namespaces may cover only those that it is told. */
  releases(
    namespace: string | null,
    onPartial?: (namespaces: readonly string[]) => void,
  ): Promise<readonly RevisionHead[] | Refusal>;
  /** Lists the release's revisions, the newest first. */
  history(release: ReleaseName): Promise<readonly RevisionHead[] | Refusal>;
  summary(head: RevisionHead): Promise<RevisionSummary | Refusal>;
  content(head: RevisionHead): Promise<ReleaseContent | Refusal>;
  /** Both functions hide the secrets of every revision that has been read so far. */
  show(object: KubeObject): KubeObject;
  showValues(values: JsonObject): Promise<JsonObject>;
  checkProgram(): Refusal | null;
  /** Asks the program whether it can apply a revision as that was applied before. */
  checkCanApply(revision: RevisionHead, content: Pick<ReleaseContent, "isServerSide">): Promise<Refusal | null>;
  /**
   * The release after this upgrade. Writes nothing. Refuses if the running version of the chart does not give the stored
   * manifest with unchanged values, or if two renders differ.
   */
  render(head: RevisionHead, upgrade: UpgradeSpec): Promise<RenderedRelease | Refusal>;
  /** Downloads the chart of a new release. */
  openChart(release: ReleaseName, install: InstallSpec): Promise<InstallableChart | Refusal>;
  /**
   * Runs Helm to completion with the caller's role, and returns its redacted error or null. Only `history` shows what
   * was stored. A second run for the same change writes nothing, except that a test runs again.
   */
  run(change: ReleaseChange, run: HelmRun, repositories: readonly ChartRepository[]): Promise<string | null>;
}

export type OpenHelm = (manifests: Manifests) => Promise<Helm>;
