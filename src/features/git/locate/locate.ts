// Finds where a workload's fields are written in a repository, and proves the edit by rendering it.
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { FileChange } from "../../../core/records/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { isNamed } from "../../../kubernetes/locate/compare.ts";
import { fieldsFor } from "../../../kubernetes/locate/field-changes.ts";
import { hasValue, type Identity, type WantedField } from "../../../kubernetes/locate/fields.ts";
import { toGoal } from "../../../kubernetes/locate/goal.ts";
import { changeField } from "./change-field.ts";
import type { ChosenEdit } from "./choose.ts";
import { findAppInGit, isInDefinition } from "./definitions.ts";
import { fileChange, findSecretValues } from "./file-change.ts";
import { refuseAlreadyInGit, refuseFailedRender, refuseNotRendered } from "./refusals.ts";
import { openRenders, type Renders } from "./renders.ts";
import { checkSecretName, checkSecretVariables } from "./secret-variables.ts";
import { outlineText } from "./text-files.ts";
import type { AppInCluster, Located, Search } from "./wanted.ts";

export interface OpenSearch {
  /** Returns the workload as it is rendered from the head of the branch. */
  present(fields: readonly WantedField[]): Promise<KubeObject | Refusal>;
  locate(fields: readonly WantedField[]): Promise<Located | Refusal>;
  /** The search for another object of the app, in the same namespace. */
  forNeighbour(object: Omit<Identity, "namespace">): OpenSearch;
}

/** The calls of the returned search share their renders. */
export const openSearch = (search: Omit<Search, "fields">): OpenSearch =>
  searchWith(openRenders({ ...search, fields: [] }));

function searchWith(renders: Renders): OpenSearch {
  const { search } = renders;
  const locateFields: OpenSearch["locate"] = async (fields) => {
    const original = await workloadInGit(renders, fields);
    if (isRefusal(original)) return original;
    const inOrder = (ordered: readonly WantedField[]) =>
      changeFields({ ...renders, search: { ...search, fields: ordered } }, original);
    const own = fieldsFor(original, fields);
    const forwards = await inOrder(own);
    // Kustomize moves the containers that a patch names to the front, so they can leave the patch only from its end.
    const containers = [
      ...Map.groupBy(own, ({ path }) => path.find((step) => typeof step === "object")?.name).values(),
    ];
    if (isRefusal(forwards) || !search.tidiesPatches || containers.length < 2 || !(await isKustomized(renders)))
      return forwards;
    const backwards = await inOrder(containers.toReversed().flat());
    return !isRefusal(backwards) && addedLines(backwards) < addedLines(forwards) ? backwards : forwards;
  };
  return {
    present: (fields) => workloadInGit(renders, fields),
    locate: (fields) => checkSecretVariables(renders, fields, () => locateFields(fields)),
    forNeighbour: (object) =>
      searchWith({ ...renders, search: { ...search, workload: { ...search.workload, ...object }, places: [] } }),
  };
}

export const locate = (search: Search): Promise<Located | Refusal> => openSearch(search).locate(search.fields);

async function isKustomized({ inputs, search }: Renders): Promise<boolean> {
  const listed = await inputs(search.app);
  return !isRefusal(listed) && listed.some(({ role }) => role === "kustomization");
}

const addedLines = ({ files }: Located): number =>
  files.flatMap(({ diff }) => diff).filter((line) => line.startsWith("+")).length;

async function changeFields(renders: Renders, original: KubeObject): Promise<Located | Refusal> {
  const { search } = renders;
  let last: ChosenEdit | null = null;
  let isConfigured = false;
  const overridden = new Set<string>();
  for (const [index, field] of search.fields.entries()) {
    const workload: KubeObject = last?.workload ?? original;
    if (hasValue(workload, field)) continue;
    const goal = toGoal(field, workload);
    const fields = search.fields.filter((other, position) => position <= index || hasValue(workload, other));
    const chosen = await changeField({
      renders,
      goal,
      trial: { edits: last?.edits ?? new Map(), fields, isConfigured },
    });
    if (isRefusal(chosen)) return chosen;
    isConfigured ||= chosen.isAtPlace;
    if (chosen.overridden !== null) overridden.add(chosen.overridden);
    last = chosen;
  }
  if (last === null) return refuseAlreadyInGit(search);
  const secretValues = [original, last.workload].flatMap((workload) => findSecretValues(workload, search.fields));
  const files: FileChange[] = [];
  for (const file of last.edits.values()) {
    const { format } = file.before;
    const after = format === undefined ? await search.manifests.outline(file.text) : outlineText(file.text, format);
    if (isRefusal(after)) return after;
    if (after === null) throw new Error("an edit that renders has left a file that is no YAML");
    files.push(fileChange(file, after, secretValues));
  }
  return { files, renders: last.renders, isAtPlace: isConfigured, overridden: [...overridden] };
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
