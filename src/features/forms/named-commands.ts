// Gives the forms of `exec` and `sql` a menu of the named entries that fit the chosen workload or database.

import type { ObjectRef } from "../../core/kube/kube.ts";
import { isForWorkload } from "../../core/named/command.ts";
import type { Form, FormField } from "../../core/ports/surface.ts";
import type { Deps } from "../../dispatch/deps.ts";

/** A menu in Slack has at most this many options. */
const maxOptions = 100;

export function withNamedCommands(deps: Deps, form: Form, target: ObjectRef | undefined): Form {
  const all = deps.inForce().podCommands;
  const fitting = all.filter((entry) => !target || target.kind.kind === "Pod" || isForWorkload(entry, target));
  const takesFree = !target || deps.clusters.get(target.cluster)?.info.podCommands?.free !== false;
  const fields = form.fields.flatMap((field): readonly FormField[] => {
    if (field.name === "target" && all.length > 0) return [{ ...field, reloads: true }];
    if (field.name === "command") return takesFree || fitting.length === 0 ? [field] : [];
    if (field.name === "values") return field.initial === "" ? [] : [field];
    return field.name === "name" ? toMenu({ ...field, label: "Named command" }, fitting) : [field];
  });
  return { ...form, fields };
}

export function withNamedQueries(deps: Deps, form: Form, database: string | undefined): Form {
  const all = deps.inForce().namedQueries;
  const fitting = all.filter(({ databases }) => !database || databases.includes(database.toLowerCase()));
  const fields = form.fields.flatMap((field): readonly FormField[] => {
    if (field.name === "database" && all.length > 0) return [{ ...field, reloads: true }];
    if (field.name === "values") return field.initial === "" ? [] : [field];
    return field.name === "query" ? toMenu({ ...field, label: "Named query" }, fitting) : [field];
  });
  return { ...form, fields };
}

function toMenu(field: FormField, entries: readonly Record<"name" | "description", string>[]): readonly FormField[] {
  const options = entries.map(({ name, description }) => ({ value: name, label: name, detail: description }));
  if (options.length === 0) return [];
  const named = { ...field, hint: "The next step asks for its values." };
  const initial = options.some(({ value }) => value === field.initial) ? field.initial : "";
  return [options.length > maxOptions ? named : { ...named, kind: "choice", options, initial }];
}
