// Runs the renderer for one search, and makes no render twice by accident.
import { memoizeWeak } from "../../../core/async/memoize.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { RenderInput, RenderJob } from "../../../core/ports/rendering.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { possibleInputs } from "./readers.ts";
import type { Edits } from "./sources.ts";
import type { AppInCluster, Search } from "./wanted.ts";

export type Rendered = readonly KubeObject[] | Refusal;

export interface Renders {
  readonly search: Search;
  inputs(app: AppInCluster): Promise<readonly RenderInput[] | Refusal>;
  /** As `inputs`, or all that the app may read if they can't be listed. */
  reach(app: AppInCluster): Promise<readonly RenderInput[]>;
  before(app: AppInCluster): Promise<Rendered>;
  /** A second render without an edit, which shows the fields that are random. */
  again(app: AppInCluster): Promise<Rendered>;
  after(app: AppInCluster, edits: Edits): Promise<Rendered>;
}

export function openRenders(search: Search): Renders {
  const { renderer, trees } = search;
  const job = (app: AppInCluster): RenderJob => ({ app, trees, cluster: app.cluster });
  const inputs = memoizeWeak((app: AppInCluster) => renderer.inputs(job(app)));
  const withEdits = memoizeWeak((edits: Edits) => {
    const edited = new Map([...edits].map(([path, { text }]) => [path, text]));
    return memoizeWeak((app: AppInCluster) => renderer.render({ ...job(app), edited }));
  });
  return {
    search,
    inputs,
    reach: memoizeWeak(async (app: AppInCluster) => {
      const listed = await inputs(app);
      return isRefusal(listed) ? possibleInputs(trees[0].directory, app) : listed;
    }),
    before: memoizeWeak((app: AppInCluster) => renderer.render(job(app))),
    again: memoizeWeak((app: AppInCluster) => renderer.render(job(app))),
    after: (app, edits) => withEdits(edits)(app),
  };
}
