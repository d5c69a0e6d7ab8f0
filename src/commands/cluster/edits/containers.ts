// The flag `--container`, and the containers of a pod template that it chooses.

import { type JsonObject, textAt } from "../../../core/json/json.ts";
import { type Refusal, refuseValue, withCorrection, withFixes } from "../../../core/refusal.ts";
import { matchesWildcard } from "../../../core/text/glob.ts";
import { nearest } from "../../../core/text/nearest.ts";
import { parsedListFlag } from "../../../core/verbs/params.ts";
import type { PresentChoice } from "../../../core/verbs/present-values.ts";
import { valueAt } from "../../../kubernetes/edits.ts";
import { type ChosenContainer, listTemplateContainers } from "../../../kubernetes/template-containers.ts";

export const containerFlag = parsedListFlag(
  { usage: "NAME", summary: "the containers, with commas between or with *; all if left out, init containers too" },
  (text): readonly string[] => text.split(",").map((name) => name.trim()),
);

/**
 * As in kubectl (pkg/cmd/set/helper.go), no flag and `*` both mean all containers, init containers too. A pattern must
 * match the whole name, where kubectl's `app*` also takes `myapp`. `workload` names the object in the refusal.
 */
export function chooseContainers(
  object: JsonObject,
  patterns: readonly string[] | undefined,
  workload: string,
): readonly ChosenContainer[] | Refusal {
  const all = listTemplateContainers(object);
  const names = all.map(({ name }) => name);
  const wanted = patterns ?? ["*"];
  const unknown = wanted.find((pattern) => !names.some((name) => matchesWildcard(pattern, name)));
  if (unknown === undefined) return all.filter(({ name }) => wanted.some((pattern) => matchesWildcard(pattern, name)));
  const fixes = nearest(unknown, names, 1).map((near) => ({
    container: wanted.map((pattern) => (pattern === unknown ? near : pattern)).join(","),
  }));
  const hint = `Its containers: ${names.join(", ") || "none"}.`;
  const refusal = withCorrection(
    { placeholder: "CONTAINER" },
    refuseValue(unknown, `${workload} has no container “${unknown}”.`, hint),
  );
  return fixes.length === 0 ? refusal : withFixes(fixes, refusal);
}

/**
 * The container whose values a form shows, and the choice of another one. `typed` is the text of `--container`. Without
 * it, this is the container that `kubectl logs` would take.
 */
export function containerChoice(
  object: JsonObject,
  typed: string | undefined,
): { readonly container: ChosenContainer | undefined; readonly choice?: PresentChoice } {
  const all = listTemplateContainers(object);
  const template = valueAt(object, all[0]?.path.slice(0, -3) ?? []);
  const usual = textAt(template, "metadata", "annotations", "kubectl.kubernetes.io/default-container");
  const matched = all.find(({ name }) => typed?.split(",").some((pattern) => matchesWildcard(pattern.trim(), name)));
  const container = matched ?? all.find(({ name }) => name === usual) ?? all[0];
  if (container === undefined || all.length === 1) return { container };
  const value = matched === undefined || typed === undefined ? container.name : typed;
  return {
    container,
    choice: { param: "container", value, options: [...new Set([...all.map(({ name }) => name), value])] },
  };
}
