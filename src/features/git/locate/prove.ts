// Renders the apps that read an edit, and accepts it only if it changes what was asked for.
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { memoizeWeak } from "../../../core/async/memoize.ts";
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { type Comparison, compare, identityOf, isNamed } from "./compare.ts";
import { type Difference, describe, differencesIn, isInherent, isWanted } from "./consequences.ts";
import { hasValue } from "./goal.ts";
import { reads } from "./readers.ts";
import type { Rendered, Renders } from "./renders.ts";
import type { Edits } from "./sources.ts";
import type { AppInCluster, AppRender, WantedField } from "./wanted.ts";

export interface Trial {
  readonly edits: Edits;
  /** The fields that must have their wanted values by now. */
  readonly fields: readonly WantedField[];
  /** The configuration names the place, so the edit may change more. */
  readonly isConfigured: boolean;
}

export type Proof =
  | { readonly kind: "proved"; readonly renders: readonly AppRender[]; readonly workload: KubeObject }
  /** `says` completes "The edit …". `setsField`: the place is right, but the edit does more or can't be checked. */
  | { readonly kind: "failed"; readonly says: string; readonly setsField: boolean };

const failed = (says: string, setsField = true): Proof => ({ kind: "failed", says, setsField });
const maxOtherApps = 30;
const appKinds = ["Application", "ApplicationSet", "Kustomization", "HelmRelease"];

const titleOf = ({ title }: AppInCluster): string => title ?? "an app that you can't read";

export async function prove(renders: Renders, trial: Trial): Promise<Proof> {
  const { search } = renders;
  const { app, parent } = search;
  const readsEdit = async (one: AppInCluster) => {
    const inputs = await renders.reach(one);
    return [...trial.edits.keys()].some((file) => reads(inputs, file));
  };
  const parentAfter = parent !== null && (await readsEdit(parent)) ? await renders.after(parent, trial.edits) : null;
  const old = parentAfter === null ? app : await appInGit(renders);
  const now = parentAfter === null ? app : definedBy(parentAfter, app);
  if (old === null || now === null)
    return failed(`can't be checked, because ${titleOf(parent ?? app)} does not render the app with it`, false);
  // The others' inputs are listed while the program runs.
  const [after, isReader] = await Promise.all([
    renders.after(now, trial.edits),
    mapConcurrently(search.others, 16, readsEdit),
  ]);
  if (isRefusal(after)) return failed("makes the render fail", false);
  const workload = after.find((object) => isNamed(object, search.workload));
  if (workload === undefined || !trial.fields.every((field) => hasValue(workload, field)))
    return failed("does not give the wanted value", false);

  const own = await compared(renders, old, after, (one) => isWanted(one, search));
  if (own === null) return failed("adds, removes or renames an object");
  const extra = differencesIn(own).find((one) => !isWanted(one, search) && !isInherent(one, own.changed, search));
  if (extra !== undefined && !trial.isConfigured)
    return failed(`also changes ${app.title === null ? "another field" : describe(extra)}`);
  const readers = search.others.filter((_, index) => isReader[index]);
  if (readers.length > maxOtherApps) return failed(`is in a file that more than ${maxOtherApps} other apps read`);
  const all: AppRender[] = [{ app, ...own }];
  for (const other of [...(parent === null || parentAfter === null ? [] : [parent]), ...readers]) {
    const rendered = other === parent && parentAfter !== null ? parentAfter : await renders.after(other, trial.edits);
    const result = await compared(renders, other, rendered, () => false);
    if (result === null) return failed(`may change ${titleOf(other)}, which can't be rendered or gets other objects`);
    const isDefinition = (object: KubeObject) =>
      other === parent && [app.object, ...app.related].some((one) => isNamed(object, identityOf(one)));
    const foreign = result.changed.filter((pair) => !isDefinition(pair.after));
    if (foreign.length > 0 && !trial.isConfigured) return failed(`also changes ${titleOf(other)}`);
    if (foreign.some((pair) => definesApp(pair.after, search.others)))
      return failed(`changes another app's definition in ${titleOf(other)}`);
    if (result.changed.length > 0) all.splice(other === parent ? 0 : all.length, 0, { app: other, ...result });
  }
  if (own.changed.some((pair) => !isNamed(pair.after, search.workload) && definesApp(pair.after, search.others)))
    return failed("changes another app's definition");
  return { kind: "proved", renders: all, workload };
}

/** What such an app would then deploy is not rendered. */
const definesApp = (object: KubeObject, apps: readonly AppInCluster[]): boolean =>
  appKinds.includes(textAt(object, "kind")) ||
  apps.some(({ related }) => related.some((one) => isNamed(object, identityOf(one))));

/** Renders once more only if there are differences besides the expected ones, since those may be random. */
async function compared(
  renders: Renders,
  app: AppInCluster,
  after: Rendered,
  isExpected: (one: Difference) => boolean,
): Promise<Comparison | null> {
  const before = await renders.before(app);
  if (isRefusal(before) || isRefusal(after)) return null;
  const plain = compare(before, before, after);
  if (plain !== null && differencesIn(plain).every(isExpected)) return plain;
  const again = await renders.again(app);
  return isRefusal(again) ? null : compare(before, again, after);
}

/** The app as its parent's files define it, which the cluster may not have yet. null if they don't. */
export const appInGit: (renders: Renders) => Promise<AppInCluster | null> = memoizeWeak(
  async ({ search, before }: Renders) =>
    search.parent === null ? null : definedBy(await before(search.parent), search.app),
);

export function definedBy(parent: Rendered, app: AppInCluster): AppInCluster | null {
  if (isRefusal(parent)) return null;
  const inGit = (live: KubeObject) => parent.find((object) => isNamed(object, identityOf(live)));
  const object = inGit(app.object);
  return object === undefined ? null : { ...app, object, related: app.related.map((live) => inGit(live) ?? live) };
}
