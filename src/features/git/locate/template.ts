// Finds the template from which a chart renders the workload, and the shared keys that don't reach it, for a refusal.
import { join } from "node:path/posix";
import { isRefusal } from "../../../core/refusal.ts";
import { isNamed } from "../../../kubernetes/locate/compare.ts";
import { noEffect } from "../../../kubernetes/locate/prove.ts";
import { chooseEdit } from "./choose.ts";
import type { Renders } from "./renders.ts";
import { realPathIn } from "./sources.ts";
import type { FieldSearch, Unsuccessful } from "./try-places.ts";

/** Returns its path in the repository, or else in the chart. null if Helm's output has lost it, as in Kustomize. */
export async function findTemplate({ search, inputs }: Renders): Promise<string | null> {
  const { app, renderer, trees, workload } = search;
  const listed = await inputs(app);
  if (app.title === null || isRefusal(listed)) return null;
  if (listed.some(({ role }) => role === "manifest" || role === "kustomization")) return null;
  const names: string[] = [];
  await renderer.render({
    app,
    trees,
    cluster: app.cluster,
    onTemplate: (object, name) => isNamed(object, workload) && names.push(name),
  });
  const [name] = names;
  if (name === undefined) return null;
  const paths = listed
    .filter(({ role }) => role === "folder")
    .map(({ path }) => join(path, name.replace(/^[^/]*\//, "")));
  const real = await Promise.all(paths.map((path) => realPathIn(trees[0].directory, path)));
  const [only, second] = real.filter((path) => path !== null);
  return only !== undefined && second === undefined ? only : name;
}

/** Each costs a render, while somebody waits for the refusal. */
const maxTrials = 5;

/** The search rejects a shared key without a render, so it may be one of another workload. */
export async function withBasesTried(
  { renders, goal, trial }: FieldSearch,
  failed: Unsuccessful,
): Promise<Unsuccessful> {
  if (failed.kind === "several" || failed.places.length > 0) return failed;
  const rejected = [...failed.rejected];
  const bases = [...rejected.entries()].filter(([, { candidate }]) => candidate.tier === "base");
  for (const [index, { candidate }] of bases.slice(0, maxTrials)) {
    const result = await chooseEdit(renders, { goal, trial, candidates: [candidate], isAtPlace: true });
    if (result.kind === "none" && result.rejected[0]?.reason === noEffect.reason)
      rejected[index] = { ...noEffect, candidate };
  }
  return { ...failed, rejected };
}
