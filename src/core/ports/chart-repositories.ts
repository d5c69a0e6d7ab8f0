// The port to the chart repositories and OCI registries that the configuration lists.

import type { Refusal } from "../refusal.ts";
import type { Manifests } from "./manifests.ts";

export interface ChartVersion {
  readonly name: string;
  /** For a registry, it may be the digest of the chart's manifest. */
  readonly version: string;
}

export interface ChartArchive {
  /** `sha256:…` of the bytes. */
  readonly digest: string;
  readonly bytes: Uint8Array;
}

export interface ImageVersion {
  /** The repository's name, including its registry. */
  readonly repository: string;
  /** A tag or a digest. */
  readonly version: string;
}

export interface ChartSource {
  /** The configured URL. Apps and charts identify their repositories by it. */
  readonly url?: string;
  /** Whether the configuration allows this chart from this repository. */
  offers(name: string): boolean;
  /** Downloads the archive that has this version now. Returns null if there is none that the bot may see. */
  fetch(chart: ChartVersion, manifests: Manifests): Promise<ChartArchive | null | Refusal>;
  /** Lists the chart's versions, in any order. */
  versions(name: string, manifests: Manifests): Promise<readonly string[] | Refusal>;
  /** For an OCI registry: returns a container image's labels and annotations. Empty if it has none, or they can't be read. */
  imageLabels?(image: ImageVersion): Promise<Readonly<Record<string, string>>>;
}

export interface ChartRepository extends ChartSource {
  readonly name: string;
}

/** Names and versions are checked strictly, because they become parts of URLs. */
export const isChartName = (text: string): boolean => /^[A-Za-z0-9][\w.-]{0,127}$/.test(text);
export const isChartVersion = (text: string): boolean => /^v?\d[\w.+-]{0,127}$/.test(text);
export const isDigest = (text: string): boolean => /^sha256:[0-9a-f]{64}$/.test(text);
