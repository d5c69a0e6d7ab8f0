// Finds where a workload's fields are written in a repository, and proves the edit by rendering it.
import { at } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { maskFields } from "../../../core/secrets/secret-fields.ts";
import { redactedMask } from "../../../core/secrets/secrets.ts";
import { automationOfApp } from "./automation.ts";
import { candidatesAtPlace, candidatesFor, placesFor } from "./candidates.ts";
import { type Chosen, choose } from "./choose.ts";
import { isNamed } from "./compare.ts";
import { fileChange } from "./file-change.ts";
import { type Goal, goalOf, hasValue, valueIn } from "./goal.ts";
import { parseImage } from "./image.ts";
import { readInputs } from "./inputs.ts";
import { appInGit, type Trial } from "./prove.ts";
import { alreadySo, automated, noPlace, notRendered, renderFailed } from "./refusals.ts";
import { openRenders, type Renders } from "./renders.ts";
import type { AppInCluster, Located, Search } from "./wanted.ts";

export async function locate(search: Search): Promise<Located | Refusal> {
  const renders = openRenders(search);
  const original = await workloadInGit(renders);
  if (isRefusal(original)) return original;
  let last: Chosen | null = null;
  let isConfigured = false;
  for (const [index, field] of search.fields.entries()) {
    const workload: KubeObject = last?.proof.workload ?? original;
    if (hasValue(workload, field)) continue;
    const goal = goalOf(field, workload);
    isConfigured ||= placesFor(search, goal).length > 0;
    const fields = search.fields.filter((one, other) => other <= index || hasValue(workload, one));
    const chosen = await changeField(renders, goal, { edits: last?.edits ?? new Map(), fields, isConfigured });
    if (isRefusal(chosen)) return chosen;
    last = chosen;
  }
  if (last === null) return alreadySo(search);
  const hidden = [original, last.proof.workload].flatMap((workload) => secretFields(workload, search));
  const edited = [...last.edits.values()].toSorted((a, b) => (a.before.path < b.before.path ? -1 : 1));
  const files = edited.map(async (file) =>
    fileChange(file, (await search.manifests.outline(file.text)) ?? file.before.documents, hidden),
  );
  return { files: await Promise.all(files), renders: last.proof.renders };
}

async function workloadInGit(renders: Renders): Promise<KubeObject | Refusal> {
  const { search } = renders;
  const workloadOf = async (app: AppInCluster): Promise<KubeObject | Refusal> => {
    const objects = await renders.before(app);
    if (isRefusal(objects)) return renderFailed(search, objects);
    const found = objects.filter((object) => isNamed(object, search.workload));
    return found.length === 1 && found[0] !== undefined ? found[0] : notRendered(search, found.length);
  };
  const workload = await workloadOf(search.app);
  if (isRefusal(workload) || !search.fields.some((field) => isInDefinition(search.app, goalOf(field, workload))))
    return workload;
  // The parent's files may be ahead of the app's definition in the cluster.
  const inGit = await appInGit(renders);
  return inGit === null ? workload : workloadOf(inGit);
}

async function changeField(renders: Renders, goal: Goal, trial: Trial): Promise<Chosen | Refusal> {
  const { search } = renders;
  const { app, parent } = search;
  const automation = automationOfApp(app, goal);
  if (automation !== null) return automated(search, goal, automation, null);
  const read = await Promise.all([parent ?? [], app].flat().map((one) => readInputs(renders, one, goal, trial.edits)));
  const inputs = read.flat();
  const found = candidatesFor(inputs, goal, search);
  const places = placesFor(search, goal);
  const isAtPlace = places.length > 0;
  const candidates = isAtPlace ? places.flatMap((place) => candidatesAtPlace(place, found, inputs, goal)) : found;
  const result = await choose(renders, { goal, candidates, trial, isAtPlace });
  if (result.kind !== "none") return result;
  const notes = [
    isAtPlace && "Only the place that the configuration names was tried.",
    parent === null &&
      isInDefinition(app, goal) &&
      "The app's own definition may set it, and no app deploys that from this branch.",
  ];
  return noPlace(search, goal, result.rejected, notes.filter(Boolean).join(" "));
}

/** Whether the Application, Kustomization or HelmRelease, or a ConfigMap of it, seems to hold the value. */
function isInDefinition({ object, related }: AppInCluster, goal: Goal): boolean {
  const text = JSON.stringify([at(object, "spec"), ...related.map((one) => at(one, "data"))]);
  if (goal.kind === "replicas") return /replica/i.test(text);
  const current = String(goal.current);
  return text.includes(goal.kind === "image" ? parseImage(current).version || current : current);
}

/** A value can have a secret name in the workload and a harmless one in the file. */
function secretFields(workload: KubeObject, { fields }: Search): readonly string[] {
  const masked = maskFields(workload, redactedMask);
  return fields
    .filter((field) => valueIn(masked, field) !== valueIn(workload, field))
    .map((field) => String(valueIn(workload, field)));
}
