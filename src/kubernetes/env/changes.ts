// Compares the variables of a workload's containers before and after a change.

import { mapAt } from "../../core/json/json.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { valueAt } from "../edits.ts";
import { type ChosenContainer, listTemplateContainers } from "../template-containers.ts";
import { type Env, isSameEnv, listEnv, variableName } from "./variables.ts";

export interface EnvChange extends ChosenContainer {
  readonly before: Env;
  readonly after: Env;
  /** The names whose variables differ between the two. */
  readonly changed: readonly string[];
}

export function changedNames(before: Env, after: Env): readonly string[] {
  const [old, next] = [Map.groupBy(before, variableName), Map.groupBy(after, variableName)];
  const names = [...new Set([...next.keys(), ...old.keys()])];
  return names.filter((name) => !isSameEnv(old.get(name) ?? [], next.get(name) ?? []));
}

export function listEnvChanges(change: Pick<PreviewedChange, "before" | "after">): readonly EnvChange[] {
  return listTemplateContainers(mapAt(change.after)).map((chosen) => {
    const before = listEnv(valueAt(change.before, chosen.path));
    const after = listEnv(chosen.container);
    return { ...chosen, before, after, changed: changedNames(before, after) };
  });
}
