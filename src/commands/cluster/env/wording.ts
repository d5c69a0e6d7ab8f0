// Words the title of `set env`, and lists of names.

import { formatObjectInProse } from "../../../changes/drafts/change.ts";
import { isHiddenValue } from "../../../core/secrets/hidden-value.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { plural } from "../../../core/text/plural.ts";
import { visible } from "../../../core/text/visible.ts";
import type { EnvChange } from "../../../kubernetes/env/changes.ts";
import { formatSource } from "../../../kubernetes/env/env-from.ts";
import { variableText, withName } from "../../../kubernetes/env/variables.ts";
import type { EnvFacts } from "./observe.ts";

const maxNames = 5;
const maxValueChars = 40;

export const formatNames = (names: readonly string[]): string => formatList(names, maxNames);

/** The diff has the values that are too long for a sentence, and those that it shows only if they were typed. */
export function formatAssignment(name: string, value: string): string {
  if (value.length > maxValueChars || isHiddenValue(name, value)) return name;
  return `${name}=${/^[^\s,]+$/.test(value) ? visible(value) : `“${visible(value)}”`}`;
}

export function formatTitle({ live, wanted, isSecret }: EnvFacts, changes: readonly EnvChange[]): string {
  const place = formatObjectInProse(live.ref);
  const changed = new Map(
    changes.flatMap(({ changed, after }) => changed.map((name) => [name, withName(after, name).at(-1)])),
  );
  if (wanted.earlier !== undefined)
    return `Restore ${formatNames([...changed.keys()])} from ${formatSource(wanted.earlier)} in ${place}`;
  const set = [...changed].flatMap(([name, variable]) => {
    const value = variableText(variable);
    return variable === undefined
      ? []
      : [value === null || isSecret(name, value) ? name : formatAssignment(name, value)];
  });
  const removed = formatNames([...changed].flatMap(([name, variable]) => (variable === undefined ? [name] : [])));
  if (set.length === 0) return `Remove the ${plural(changed.size, "variable")} ${removed} from ${place}`;
  return `Set ${formatNames(set)}${removed && `, and remove ${removed},`} in ${place}`;
}
