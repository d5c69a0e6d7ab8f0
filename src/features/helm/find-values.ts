// Finds the values of a release that make a verb's edits, with the search and the proof that Git uses.

import { at, isJsonObject, type Json, type JsonObject, listAt } from "../../core/json/json.ts";
import type { RenderedRelease } from "../../core/ports/helm.ts";
import type { Assignment, ValuePath } from "../../core/records/helm.ts";
import { isRefusal, type Refusal, withHint } from "../../core/refusal.ts";
import { promotionVerb } from "../../core/verbs/verb-names.ts";
import { formatValuePath } from "../../kubernetes/helm-values.ts";
import type { Assignment as Found } from "../../kubernetes/locate/assignments.ts";
import { locateValues } from "../../kubernetes/locate/release.ts";
import type { HelmEdit, OwningRelease } from "./edit.ts";
import { formatValue } from "./model/set-syntax.ts";
import type { Setting } from "./model/set-values.ts";

export type TrialRender = (assignments: readonly Assignment[]) => Promise<RenderedRelease | Refusal>;

/** The values may also change hooks. That is allowed, because the card shows each hook and the policy decides on it. */
export async function findValues(
  release: OwningRelease,
  edit: HelmEdit,
  renderTrial: TrialRender,
): Promise<readonly Assignment[] | Refusal> {
  // The stored manifest may have another revision number, or another checksum of a random password.
  const unchanged = await renderTrial([]);
  if (isRefusal(unchanged)) return unchanged;
  const { values, defaults } = release.current;
  const { kind, namespace, name } = edit.live.ref;
  const search = (options: { readonly mayChangeMore: boolean }) =>
    locateValues({
      ...options,
      workload: { group: kind.group, kind: kind.kind, namespace: namespace ?? "", name },
      fields: edit.edits.fields.map(({ path, after }) => ({ path, value: after })),
      values,
      defaults,
      templates: unchanged.templates(),
      objects: unchanged.objects,
      async render(changes) {
        const rendered = await renderTrial(asAssignments(values, changes));
        return isRefusal(rendered) ? rendered : rendered.objects;
      },
    });
  const exact = await search({ mayChangeMore: false });
  // A promotion is about the whole app, so other workloads that share the image's value may change too, each as its own target.
  const mayChangeMore = isRefusal(exact) && edit.action.name === promotionVerb;
  const located = mayChangeMore ? await search({ mayChangeMore }) : exact;
  if (!isRefusal(located)) return asAssignments(values, located.changes);
  const hint = `Name the values yourself: \`/ops helm upgrade ${release.words} --set KEY=VALUE\``;
  return located.code === "unsupported-strategy" ? withHint(hint, located) : located;
}

/** Makes one assignment per scalar, so that each is checked for credentials, keeps its type and is seen by `set` rules. */
function asAssignments(values: JsonObject, changes: readonly Found[]): readonly Assignment[] {
  const leaves = (path: ValuePath, value: Json): readonly Assignment[] => {
    if (typeof value !== "object" || value === null) return [{ path, value, isInteger: Number.isSafeInteger(value) }];
    const items = isJsonObject(value) ? Object.entries(value) : [...listAt(value).entries()];
    const needsEmptying = items.length === 0 || at(values, ...path) !== undefined;
    const emptied = { path, value: isJsonObject(value) ? {} : [], isInteger: false };
    return [...(needsEmptying ? [emptied] : []), ...items.flatMap(([step, item]) => leaves([...path, step], item))];
  };
  return changes.flatMap(({ path, value }): readonly Assignment[] =>
    value === undefined ? [{ path, value: null, isInteger: false, isRemoval: true }] : leaves(path, value),
  );
}

/** Formats an assignment as it would be typed after `helm upgrade`. */
export function asSetting(assignment: Assignment): Setting {
  const { path, value } = assignment;
  const text = typeof value === "object" && value !== null ? "{}" : formatValue(String(value));
  const flag = typeof value === "string" ? "--set-string" : "--set";
  return { flag, path, text: `${formatValuePath(path)}=${text}`, assignments: [assignment] };
}
