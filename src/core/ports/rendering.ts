// The port that renders an app of Argo CD or Flux from a repository's files, as the app's controller would.

import type { JsonObject } from "../json/json.ts";
import type { KubeObject } from "../kube/kube.ts";
import type { Refusal } from "../refusal.ts";

export interface RenderedApp {
  /** An Application, a Kustomization or a HelmRelease. */
  readonly object: KubeObject;
  /** The objects that a Flux app refers to: its source, and the ConfigMaps of its values and variables. */
  readonly related: readonly KubeObject[];
  /** The names of those ConfigMaps that surely don't exist. An optional one that is in neither list counts as unreadable. */
  readonly absent?: readonly string[];
}

/** The files of one commit of a configured repository. */
export interface Tree {
  readonly directory: string;
  /** Whether a source's address and revision mean this tree. */
  readonly matches: (url: string, revision: string) => boolean;
  readonly allowedRemotes: readonly string[];
}

export interface RenderJob {
  readonly app: RenderedApp;
  /** The first is the one that gets the commit. The others serve the app's further sources. */
  readonly trees: readonly [Tree, ...Tree[]];
  /** Texts that replace files of the first tree, by their paths. The tree itself stays as it is. */
  readonly edited?: ReadonlyMap<string, string>;
  /** Gets each object that comes straight from Helm, with its template: `CHART/templates/FILE`. */
  readonly onTemplate?: (object: KubeObject, template: string) => void;
  /** Cluster facts that charts can query. */
  readonly cluster: { readonly name: string; readonly version: string; readonly apiVersions: readonly string[] };
}

/** A file or a folder of the first tree that a render reads. */
export interface RenderInput {
  readonly path: string;
  /** `folder`: every file in it counts, even a new one. `defaults`: a chart's own values.yaml. */
  readonly role: "manifest" | "kustomization" | "patch" | "values" | "defaults" | "folder" | "other";
  /** For the values of a chart that Kustomize renders: the folder of the kustomization that has the chart. */
  readonly namedBy?: string;
}

/** What a chart offers, with its subcharts below their keys. */
export interface ChartDefaults {
  readonly values: JsonObject;
  /** The paths of the values that its templates read. */
  readonly valuesRead: readonly (readonly string[])[];
}

export interface Renderer {
  /**
   * Lists the input files without running a program. The most specific comes first: the app's overlay before a base,
   * and a later values file before an earlier one.
   */
  inputs(job: RenderJob): Promise<readonly RenderInput[] | Refusal>;
  /** One for each of the app's charts. It downloads them as a render does, and runs no program. */
  chartDefaults(job: RenderJob): Promise<readonly ChartDefaults[] | Refusal>;
  /** The objects as the files give them, with the namespace that the app would give them. They may hold secrets. */
  render(job: RenderJob): Promise<readonly KubeObject[] | Refusal>;
}
