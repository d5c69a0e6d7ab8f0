// Implements the Renderer port, for Argo CD's Application and for Flux's Kustomization and HelmRelease.
import { hash } from "node:crypto";
import { timeSlices } from "../../core/async/event-loop.ts";
import { mapAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Renderer, RenderInput, RenderJob } from "../../core/ports/rendering.ts";
import type { Refusal } from "../../core/refusal.ts";
import { argoSources } from "../../kubernetes/gitops/argo-history.ts";
import { renderApplication } from "./argo/application.ts";
import { sourceTree } from "./argo/source.ts";
import { makeCache } from "./cache.ts";
import { readChartDefaults } from "./chart-defaults.ts";
import { type DownloadParts, openDownloads } from "./downloads.ts";
import { openEarlierInputs } from "./earlier-inputs.ts";
import type { ProgramLimits } from "./execute.ts";
import { createFiles, diskStorage, type Storage } from "./files.ts";
import { renderHelmRelease } from "./flux/helm-release.ts";
import { renderKustomization } from "./flux/kustomization.ts";
import { gitTree } from "./flux/source.ts";
import { checkNoPlaceholder } from "./flux/substitute.ts";
import { programRunner } from "./program.ts";
import { cannotRender, Refused, unsupported } from "./refused.ts";
import type { Work } from "./work.ts";
import { openYaml } from "./yaml.ts";

export interface RendererParts extends DownloadParts {
  /** Where `kustomize` and `helm` are looked for, as in PATH. */
  readonly searchPath: string;
  readonly limits?: Partial<ProgramLimits>;
}

export interface OpenRenderer extends Renderer {
  close(): Promise<void>;
}

const renderers: ReadonlyMap<string, (work: Work) => Promise<readonly KubeObject[]>> = new Map([
  ["Application", renderApplication],
  ["Kustomization", renderKustomization],
  ["HelmRelease", renderHelmRelease],
]);

interface WalkOptions {
  /** In place of the job's trees on disk. */
  readonly stored?: readonly Storage[];
  /** Given if only the inputs are listed. */
  readonly used?: (input: RenderInput) => void;
  readonly run?: Work["run"];
}

const maxCachedTrees = 8;
const maxCachedApps = 4_000;
const maxSteps = 100_000;

export function openRenderer(parts: RendererParts): OpenRenderer {
  const yaml = openYaml();
  const shared = {
    yaml,
    run: programRunner(parts.searchPath, parts.limits),
    downloads: openDownloads(parts, yaml.manifests),
  };
  const storages = makeCache<Storage>(maxCachedTrees);
  const knownInputs = makeCache<readonly RenderInput[]>(maxCachedApps);
  const earlierInputs = openEarlierInputs(maxCachedApps);
  const pause = timeSlices();

  const openTrees = ({ trees }: RenderJob) =>
    Promise.all(trees.map(({ directory }) => storages(directory, async () => diskStorage(directory))));
  const walk = async (job: RenderJob, { stored, used, run = shared.run }: WalkOptions = {}) => {
    const kind = textAt(job.app.object, "kind");
    const render = renderers.get(kind);
    if (render === undefined) throw unsupported(`apps of the kind ${kind}`);
    const unknownVariable = used === undefined ? checkNoPlaceholder(job.app) : null;
    if (unknownVariable !== null) throw unknownVariable;
    const trees = (stored ?? (await openTrees(job))).map((storage, index) =>
      createFiles(storage, index === 0 ? { edited: job.edited, used } : {}),
    );
    let steps = 0;
    const step = (): Promise<void> =>
      ++steps > maxSteps ? Promise.reject(cannotRender("it has too many files")) : pause();
    return render({ ...shared, run, job, trees, step, isRendering: used === undefined });
  };
  const inputs = async (job: RenderJob, stored: readonly Storage[]): Promise<readonly RenderInput[]> => {
    const found = new Map<string, RenderInput>();
    await walk(job, { stored, used: (input) => found.set(input.path, found.get(input.path) ?? input) });
    return [...found.values()];
  };
  const cachedInputs = async (job: RenderJob): Promise<readonly RenderInput[]> => {
    await pause();
    if (job.edited?.size) return inputs(job, await openTrees(job));
    const key = jobKey(job);
    return knownInputs(JSON.stringify([key, job.trees.map(({ directory }) => directory)]), async () =>
      earlierInputs(key, await openTrees(job), (stored) => inputs(job, stored)),
    );
  };
  return {
    inputs: (job) => cachedInputs(job).catch(asRefusal),
    render: (job) => walk(job).catch(asRefusal),
    chartDefaults: (job) => readChartDefaults(yaml, (run) => walk(job, { run })).catch(asRefusal),
    close: () => yaml.close(),
  };
}

/** Hashes what decides an app's inputs, apart from files. Branches can share a commit, so it includes each source's tree index. */
function jobKey({ app: { object, related }, trees }: RenderJob): string {
  const { sourceType, sourceTypes, controllerNamespace } = mapAt(object, "status");
  const specs = [object, ...related].map((item) => [
    item.kind,
    textAt(item, "metadata", "namespace"),
    textAt(item, "metadata", "name"),
    item.spec ?? item.data,
  ]);
  const sources = [...argoSources(object.spec).map(sourceTree), ...related.map(gitTree)];
  const treeIndexes = sources.map(([url, revision]) => trees.findIndex((tree) => tree.matches(url, revision)));
  return hash("sha256", JSON.stringify([treeIndexes, specs, sourceType, sourceTypes, controllerNamespace]));
}

function asRefusal(error: unknown): Refusal {
  if (error instanceof Refused) return error.refusal;
  throw error;
}
