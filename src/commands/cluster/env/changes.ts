// Works out each container's variables after `set env`, and the edits that lead there.

import type { Json, JsonObject } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Edit, FieldPath } from "../../../core/records/edit.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { applyEdits, valueAt } from "../../../kubernetes/edits.ts";
import { changedNames, type EnvChange } from "../../../kubernetes/env/changes.ts";
import {
  type Env,
  isSameEnv,
  listEnv,
  restoreEnv,
  updateEnv,
  variableName,
  variableText,
  withName,
} from "../../../kubernetes/env/variables.ts";
import { type ChosenContainer, listTemplateContainers } from "../../../kubernetes/template-containers.ts";
import type { EnvFacts } from "./observe.ts";

export type WantedEdit = Pick<Edit, "path" | "after">;

/** Returns null if the pod template has no such container. */
export function envInTemplate(template: Json, { list, name }: ChosenContainer): Env | null {
  const container = valueAt(template, ["spec", list, { name }]);
  return container === undefined ? null : listEnv(container);
}

export function checkRevisionExists({
  live,
  wanted: { earlier },
  earlierTemplate,
  revisions,
}: EnvFacts): Refusal | null {
  if (earlier === undefined || earlierTemplate !== undefined) return null;
  const name = fullName(live.ref);
  const hint = revisions.length === 0 ? "Type the values instead." : `Its revisions: \`/ops history ${name}\``;
  return refuse("no-such-revision", `${name} has no revision ${earlier.name}.`, hint);
}

/** The changes that the command asks for. `object` is the workload in the cluster, or as its owner has it. */
export function listWantedChanges(
  { containers, wanted, earlierTemplate }: EnvFacts,
  object: JsonObject,
): readonly EnvChange[] {
  return containers.map((chosen) => {
    const before = listEnv(valueAt(object, chosen.path));
    const after =
      earlierTemplate === undefined
        ? updateEnv(before, wanted.set, wanted.removed)
        : restoreEnv(before, envInTemplate(earlierTemplate, chosen) ?? before, wanted.names);
    return { ...chosen, before, after, changed: changedNames(before, after) };
  });
}

/**
 * The changes that these edits make. At the end of a change for a time, they are not those that the command asks for.
 * An edit does not say where in the list a variable belongs, so the order is the command's where the two agree.
 */
export function listChanges(facts: EnvFacts, object: JsonObject, edits: readonly WantedEdit[]): readonly EnvChange[] {
  const [result, wanted] = [applyEdits(object, edits), listWantedChanges(facts, object)];
  return listTemplateContainers(facts.holder.object).map((chosen) => {
    const [before, edited] = [listEnv(valueAt(object, chosen.path)), listEnv(valueAt(result, chosen.path))];
    const ordered = wanted.find(({ name }) => name === chosen.name)?.after ?? edited;
    const after = changedNames(edited, ordered).length === 0 ? ordered : edited;
    return { ...chosen, before, after, changed: changedNames(before, after) };
  });
}

/** `change` may start from the owner's variables, while its `container` is always the cluster's. */
export function toEdits(change: EnvChange, names: readonly string[]): readonly WantedEdit[] {
  const { before, after } = change;
  const inCluster = listEnv(change.container);
  // An edit finds a variable by its name.
  const isAmbiguous = names.some((name) => [before, after, inCluster].some((env) => withName(env, name).length > 1));
  if (isAmbiguous) return [wholeListEdit(change)];
  return names.map((name) => {
    const path: FieldPath = [...change.path, "env", { name }];
    const [[old], [next], [running]] = [withName(before, name), withName(after, name), withName(inCluster, name)];
    // Git and Helm find a text by its present value, also where a chart has it under another name.
    if ([old, next, running].every((variable) => variable !== undefined && variableText(variable)))
      return { path: [...path, "value"], after: variableText(next) };
    if (!change.changed.includes(name)) return { path, after: old };
    // A chart that has its variables as a map would remove one without a value.
    return { path, after: next !== undefined && variableText(next) === "" ? { name, value: "" } : next };
  });
}

const wholeListEdit = ({ path, before, after }: EnvChange): Edit => ({
  path: [...path, "env"],
  before: before.length === 0 ? undefined : before,
  after: after.length === 0 ? undefined : after,
});

/**
 * Returns the edits that write whole lists, or null if edits by name give the same. Those add a restored variable at
 * the end, and the server merges a list by name, which is not defined where a name occurs twice.
 */
export function toListEdits(changes: readonly EnvChange[], result: JsonObject): readonly Edit[] | null {
  const edited = changes.filter(({ changed }) => changed.length > 0);
  const isExact = ({ path, before, after }: EnvChange): boolean =>
    new Set(before.map(variableName)).size === before.length && isSameEnv(listEnv(valueAt(result, path)), after);
  return edited.every(isExact) ? null : edited.map(wholeListEdit);
}
