// Renders the apps that read an edit, and accepts it only if it changes what was asked for.
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { type Comparison, compare } from "../../../kubernetes/locate/compare.ts";
import { formatDifference, unwantedDifferences } from "../../../kubernetes/locate/consequences.ts";
import type { WantedField } from "../../../kubernetes/locate/fields.ts";
import { checkRender, type Failed, failedEdit, inexactEdit } from "../../../kubernetes/locate/prove.ts";
import { changesOnlySettings, definesApp, findAppDefinition, findAppInGit, isPartOf } from "./definitions.ts";
import type { RenderResult, Renders } from "./renders.ts";
import type { Edits } from "./sources.ts";
import type { AppInCluster, AppRender } from "./wanted.ts";

export interface Trial {
  readonly edits: Edits;
  /** The fields that must have their wanted values by now. */
  readonly fields: readonly WantedField[];
  /** The configuration names the place, so the edit may change more. */
  readonly isConfigured: boolean;
}

export interface ProvedEdit {
  readonly kind: "proved";
  readonly renders: readonly AppRender[];
  readonly workload: KubeObject;
}

const formatTitle = ({ title }: AppInCluster): string => title ?? "an app that you can't read";
const maxOtherApps = 30;

export async function prove(renders: Renders, trial: Trial): Promise<ProvedEdit | Failed> {
  const { app, parent, others } = renders.search;
  const readsEdit = (cluster: AppInCluster) => renders.mayRead(cluster, trial.edits);
  const parents = parent !== null && (await readsEdit(parent)) ? [parent] : [];
  // The other apps' inputs are listed while the renderer runs.
  const [appProof, isReader] = await Promise.all([
    proveForApp(renders, trial, parents[0]),
    mapConcurrently(others, 16, readsEdit),
  ]);
  if (appProof.kind === "failed") return appProof;
  const readers = others.filter((_, index) => isReader[index]);
  if (readers.length > maxOtherApps) return inexactEdit(`is in a file that more than ${maxOtherApps} other apps read`);
  const changed: AppRender[] = [];
  for (const other of [...parents, ...readers]) {
    const result = await compareRenders(renders, other, await renders.after(other, trial.edits), []);
    if (result === null)
      return inexactEdit(`may change ${formatTitle(other)}, which can't be rendered or gets other objects`);
    const unrelatedChanges = result.changed.filter((pair) => other !== parent || !isPartOf(app, pair.after));
    if (unrelatedChanges.length > 0 && !trial.isConfigured) return inexactEdit(`also changes ${formatTitle(other)}`);
    if (unrelatedChanges.some((pair) => definesApp(pair.after, others)))
      return inexactEdit(`changes another app's definition in ${formatTitle(other)}`);
    if (result.changed.length > 0) changed.push({ app: other, ...result });
  }
  const parentRenders = changed.filter((render) => render.app === parent);
  return { ...appProof, renders: [...parentRenders, ...appProof.renders, ...changed.slice(parentRenders.length)] };
}

/** `parent` is given if it reads an edited file. The app is then rendered from the definition that the parent gives. */
async function proveForApp(
  renders: Renders,
  trial: Trial,
  parent: AppInCluster | undefined,
): Promise<ProvedEdit | Failed> {
  const { search } = renders;
  const { app } = search;
  const old = parent === undefined ? app : await findAppInGit(renders);
  const updated = parent === undefined ? app : findAppDefinition(await renders.after(parent, trial.edits), app);
  if (old === null || updated === null)
    return failedEdit(`can't be checked, because ${formatTitle(parent ?? app)} does not render the app with it`);
  if (!changesOnlySettings(old, updated)) return failedEdit("changes the app's source");
  const after = await renders.after(updated, trial.edits);
  if (isRefusal(after))
    return failedEdit(app.title === null ? "makes the render fail" : `fails with “${oneLine(after.message, 160)}”`);
  const appProof = await checkRender(
    after,
    () => compareRenders(renders, old, after, search.fields),
    search,
    trial.fields,
  );
  if (appProof.kind === "failed") return appProof;
  const { extras, comparison, workload } = appProof;
  if (extras[0] !== undefined && !trial.isConfigured)
    return inexactEdit(`also changes ${app.title === null ? "another field" : formatDifference(extras[0])}`);
  if (extras.some((extra) => definesApp(extra.after, search.others)))
    return inexactEdit("changes another app's definition");
  return { kind: "proved", renders: [{ app, ...comparison }], workload };
}

/** Renders once more only if there are differences besides the expected ones, since those may be random. */
async function compareRenders(
  renders: Renders,
  app: AppInCluster,
  after: RenderResult,
  fields: readonly WantedField[],
): Promise<Comparison | null> {
  const before = await renders.before(app);
  if (isRefusal(before) || isRefusal(after)) return null;
  const comparison = compare(before, before, after);
  if (comparison !== null && unwantedDifferences(comparison, { ...renders.search, fields }).length === 0)
    return comparison;
  const secondRender = await renders.again(app);
  return isRefusal(secondRender) ? null : compare(before, secondRender, after);
}
