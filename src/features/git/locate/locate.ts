// Finds where a workload's fields are written in a repository, and proves the edit by rendering it.
import { at, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { FileChange } from "../../../core/records/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { maskFields } from "../../../core/secrets/secret-fields.ts";
import { redactedMask } from "../../../core/secrets/secrets.ts";
import { isNamed } from "../../../kubernetes/locate/compare.ts";
import { fieldsFor } from "../../../kubernetes/locate/field-changes.ts";
import { hasValue, valueIn, type WantedField } from "../../../kubernetes/locate/fields.ts";
import { type Goal, toGoal } from "../../../kubernetes/locate/goal.ts";
import { listLeaves } from "../../../kubernetes/locate/leaves.ts";
import { findAppAutomation } from "./automation.ts";
import { findConfiguredPlaces } from "./candidate.ts";
import { candidatesAtPlace, findCandidates } from "./candidates.ts";
import { type ChosenEdit, chooseEdit } from "./choose.ts";
import { findAppInGit, isInDefinition } from "./definitions.ts";
import { fileChange } from "./file-change.ts";
import { readInputs } from "./inputs.ts";
import type { Trial } from "./prove.ts";
import {
  refuseAlreadyInGit,
  refuseAutomated,
  refuseAutoscaled,
  refuseFailedRender,
  refuseNoPlace,
  refuseNotRendered,
  refuseSeveralPlaces,
} from "./refusals.ts";
import { openRenders, type Renders } from "./renders.ts";
import { checkSecretName, checkSecretVariables } from "./secret-variables.ts";
import type { AppInCluster, Located, Search } from "./wanted.ts";

export interface OpenSearch {
  /** Returns the workload as it is rendered from the head of the branch. */
  present(fields: readonly WantedField[]): Promise<KubeObject | Refusal>;
  locate(fields: readonly WantedField[]): Promise<Located | Refusal>;
}

/** The calls of the returned search share their renders. */
export function openSearch(search: Omit<Search, "fields">): OpenSearch {
  const renders = openRenders({ ...search, fields: [] });
  const locateFields: OpenSearch["locate"] = async (fields) => {
    const original = await workloadInGit(renders, fields);
    if (isRefusal(original)) return original;
    return changeFields({ ...renders, search: { ...search, fields: fieldsFor(original, fields) } }, original);
  };
  return {
    present: (fields) => workloadInGit(renders, fields),
    locate: (fields) => checkSecretVariables(renders, fields, () => locateFields(fields)),
  };
}

export const locate = (search: Search): Promise<Located | Refusal> => openSearch(search).locate(search.fields);

async function changeFields(renders: Renders, original: KubeObject): Promise<Located | Refusal> {
  const { search } = renders;
  let last: ChosenEdit | null = null;
  let isConfigured = false;
  for (const [index, field] of search.fields.entries()) {
    const workload: KubeObject = last?.workload ?? original;
    if (hasValue(workload, field)) continue;
    const goal = toGoal(field, workload);
    isConfigured ||= findConfiguredPlaces(search, goal).length > 0;
    const fields = search.fields.filter((other, position) => position <= index || hasValue(workload, other));
    const chosen = await changeField(renders, goal, { edits: last?.edits ?? new Map(), fields, isConfigured });
    if (isRefusal(chosen)) return chosen;
    last = chosen;
  }
  if (last === null) return refuseAlreadyInGit(search);
  const secretValues = [original, last.workload].flatMap((workload) => findSecretValues(workload, search));
  const files: FileChange[] = [];
  for (const file of last.edits.values()) {
    const after = await search.manifests.outline(file.text);
    if (isRefusal(after)) return after;
    if (after === null) throw new Error("an edit that renders has left a file that is no YAML");
    files.push(fileChange(file, after, secretValues));
  }
  return { files, renders: last.renders };
}

async function workloadInGit(renders: Renders, fields: readonly WantedField[]): Promise<KubeObject | Refusal> {
  const { search } = renders;
  const renderWorkload = async (app: AppInCluster): Promise<KubeObject | Refusal> => {
    const objects = await renders.before(app);
    if (isRefusal(objects)) return refuseFailedRender(search, objects);
    const found = objects.filter((object) => isNamed(object, search.workload));
    const secretName = found.length === 0 ? checkSecretName(app, objects, search.workload) : null;
    if (secretName !== null) return secretName;
    return found.length === 1 && found[0] !== undefined ? found[0] : refuseNotRendered(search, found.length);
  };
  const workload = await renderWorkload(search.app);
  if (isRefusal(workload)) return workload;
  // The parent's files may be ahead of the app's definition in the cluster, for example with a value that they add.
  const mayBeAhead = (field: WantedField) => {
    const goal = toGoal(field, workload);
    const isMissing = goal.kind === "other" && goal.current === undefined;
    return isMissing || hasValue(workload, field) || isInDefinition(search.app, goal);
  };
  if (!fields.some(mayBeAhead)) return workload;
  const inGit = await findAppInGit(renders);
  return inGit === null ? workload : renderWorkload(inGit);
}

async function changeField(renders: Renders, goal: Goal, trial: Trial): Promise<ChosenEdit | Refusal> {
  const { search } = renders;
  const { app, parent } = search;
  const automation = findAppAutomation(app, goal);
  if (automation !== null) return refuseAutomated(search, goal, automation, null);
  if (goal.kind === "replicas" && goal.current === undefined && (await hasAutoscaler(renders)))
    return refuseAutoscaled(search);
  const read = await Promise.all(
    [parent ?? [], app].flat().map((reader) => readInputs(renders, reader, goal, trial.edits)),
  );
  const readRefusal = read.find(isRefusal);
  if (readRefusal !== undefined) return readRefusal;
  const inputs = read.flatMap((result) => (isRefusal(result) ? [] : result));
  const found = findCandidates(inputs, goal, search);
  const places = findConfiguredPlaces(search, goal);
  const isAtPlace = places.length > 0;
  const candidates = isAtPlace ? places.flatMap((place) => candidatesAtPlace(place, found, inputs, goal)) : found;
  const notes = [
    isAtPlace && "Only the place that the configuration names was tried.",
    parent === null &&
      isInDefinition(app, goal) &&
      "The app's own definition may set it, and no app deploys that from this branch.",
  ];
  const result = await chooseEdit(renders, { goal, candidates, trial, isAtPlace });
  if (isRefusal(result) || result.kind === "proved") return result;
  return result.kind === "several"
    ? refuseSeveralPlaces(search, goal, result.both)
    : refuseNoPlace(search, goal, result.rejected, notes.filter(Boolean).join(" "));
}

async function hasAutoscaler({ search, before }: Renders): Promise<boolean> {
  const objects = await before(search.app);
  return (
    !isRefusal(objects) &&
    objects.some((object) => textAt(object, "spec", "scaleTargetRef", "name") === search.workload.name)
  );
}

/** A value can have a secret name in the workload and a harmless one in the file. */
function findSecretValues(workload: KubeObject, { fields }: Search): readonly string[] {
  const masked = maskFields(workload, redactedMask);
  return fields.flatMap((field) =>
    listLeaves(valueIn(workload, field))
      .filter(({ path, value }) => at(valueIn(masked, field), ...path) !== value)
      .map(({ value }) => String(value)),
  );
}
