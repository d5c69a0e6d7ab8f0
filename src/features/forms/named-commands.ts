// Turns the field `name` of the form for `exec` into a menu of the named commands that fit the chosen workload.

import type { ObjectRef } from "../../core/kube/kube.ts";
import { isForWorkload } from "../../core/named/command.ts";
import type { Form, FormField } from "../../core/ports/surface.ts";
import type { Deps } from "../../dispatch/deps.ts";

/** A menu in Slack has at most this many options. */
const maxOptions = 100;

export function withNamedCommands(deps: Deps, form: Form, target: ObjectRef | undefined): Form {
  const all = deps.inForce().podCommands;
  const fitting = all.filter((entry) => !target || target.kind.kind === "Pod" || isForWorkload(entry, target));
  const options = fitting.map(({ name, description }) => ({ value: name, label: name, detail: description }));
  const takesFree = !target || deps.clusters.get(target.cluster)?.info.podCommands?.free !== false;
  const fields = form.fields.flatMap((field): readonly FormField[] => {
    if (field.name === "target" && all.length > 0) return [{ ...field, reloads: true }];
    if (field.name === "command") return takesFree || options.length === 0 ? [field] : [];
    if (field.name === "values") return field.initial === "" ? [] : [field];
    if (field.name !== "name") return [field];
    const named = { ...field, label: "Named command", hint: "The next step asks for its values." };
    if (options.length === 0) return [];
    const initial = options.some(({ value }) => value === field.initial) ? field.initial : "";
    return [options.length > maxOptions ? named : { ...named, kind: "choice", options, initial }];
  });
  return { ...form, fields };
}
