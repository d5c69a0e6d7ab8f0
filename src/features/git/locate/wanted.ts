// Types for the search for the place in a repository at which a workload's fields are written.

import type { KubeObject } from "../../../core/kube/kube.ts";
import type { ConfiguredPlace } from "../../../core/ports/git.ts";
import type { Manifests } from "../../../core/ports/manifests.ts";
import type { RenderedApp, Renderer, RenderJob } from "../../../core/ports/rendering.ts";
import type { FileChange } from "../../../core/records/git.ts";

/** A key of a map, or the item of a list that has this `name`, or an index. */
export type FieldStep = string | { readonly name: string } | number;

export interface WantedField {
  readonly path: readonly FieldStep[];
  /** What the cluster has now. Git may have something else. */
  readonly live: string | number | boolean | null;
  readonly value: string | number | boolean;
}

/** An app with the cluster that it deploys to. */
export interface AppInCluster extends RenderedApp {
  readonly cluster: RenderJob["cluster"];
  /** Its name in messages. null: the person may not read it, so no message names it or its files. */
  readonly title: string | null;
}

export interface Search {
  readonly renderer: Renderer;
  readonly manifests: Pick<Manifests, "outline">;
  readonly trees: RenderJob["trees"];
  /** The app that deploys the workload. */
  readonly app: AppInCluster;
  /** The app that deploys `app` from the first tree, if any. Values in `app` itself are changed in its files. */
  readonly parent: AppInCluster | null;
  /** All other apps that follow the same branch. */
  readonly others: readonly AppInCluster[];
  readonly workload: {
    readonly group: string;
    readonly kind: string;
    readonly namespace: string;
    readonly name: string;
  };
  readonly fields: readonly WantedField[];
  /** The configured places of this workload. Only such a place may change what other apps render. */
  readonly places: readonly ConfiguredPlace[];
}

export interface AppRender {
  /** The same value as in the search. */
  readonly app: AppInCluster;
  /** The objects that the edit changes, without the fields that differ from one render to the next. */
  readonly changed: readonly { readonly before: KubeObject; readonly after: KubeObject }[];
  /** Everything that the app renders with the edit, likewise. */
  readonly all: readonly KubeObject[];
}

export interface Located {
  readonly files: readonly FileChange[];
  /** The apps whose render changes: the parent, the workload's app, the others. */
  readonly renders: readonly AppRender[];
}
