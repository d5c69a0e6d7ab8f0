// Runs the renderer for one search, and caches the renders.
import { memoizeWeak } from "../../../core/async/memoize.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { RenderInput, RenderJob } from "../../../core/ports/rendering.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { makeUnusedFileTest } from "./chart-files.ts";
import { possibleInputs, readsFile } from "./readers.ts";
import type { Edits } from "./sources.ts";
import type { AppInCluster, Search } from "./wanted.ts";

export type RenderResult = readonly KubeObject[] | Refusal;

export interface Renders<Searched = Search> {
  readonly search: Searched;
  inputs(app: AppInCluster): Promise<readonly RenderInput[] | Refusal>;
  /** Whether the app's render can depend on an edited file. */
  mayRead(app: AppInCluster, edits: ReadonlyMap<string, unknown>): Promise<boolean>;
  before(app: AppInCluster): Promise<RenderResult>;
  /** A second render without an edit, which shows the fields that are random. */
  again(app: AppInCluster): Promise<RenderResult>;
  after(app: AppInCluster, edits: Edits): Promise<RenderResult>;
}

export function openRenders<Searched extends Pick<Search, "renderer" | "trees">>(search: Searched): Renders<Searched> {
  const { renderer, trees } = search;
  const job = (app: AppInCluster): RenderJob => ({ app, trees, cluster: app.cluster });
  const inputs = memoizeWeak((app: AppInCluster) => renderer.inputs(job(app)));
  const cachedPossibleInputs = memoizeWeak((app: AppInCluster) => possibleInputs(trees[0].directory, app));
  const isUnused = makeUnusedFileTest(trees[0].directory);
  const rendererWithEdits = memoizeWeak((edits: Edits) => {
    const edited = new Map([...edits].map(([path, { text }]) => [path, text]));
    return memoizeWeak((app: AppInCluster) => renderer.render({ ...job(app), edited }));
  });
  return {
    search,
    inputs,
    async mayRead(app, edits) {
      const listed = await inputs(app);
      const files = [...edits.keys()];
      if (isRefusal(listed)) return cachedPossibleInputs(app).then((all) => files.some((file) => readsFile(all, file)));
      const read = files.filter((file) => readsFile(listed, file));
      return (await Promise.all(read.map((file) => isUnused(app, listed, file)))).includes(false);
    },
    before: memoizeWeak((app: AppInCluster) => renderer.render(job(app))),
    again: memoizeWeak((app: AppInCluster) => renderer.render(job(app))),
    after: (app, edits) => rendererWithEdits(edits)(app),
  };
}
