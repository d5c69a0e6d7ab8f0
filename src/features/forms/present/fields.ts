// Puts the present values into a form's fields.

import { withTimeout } from "../../../core/async/timeout.ts";
import type { Form, FormField } from "../../../core/ports/surface.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { formatFirst } from "../../../core/text/format-list.ts";
import { type KeyValue, readKeyValues } from "../../../core/verbs/key-values.ts";
import type { PresentChoice } from "../../../core/verbs/present-values.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";
import { capitalizeLabel } from "../labels.ts";
import { fitsOnLine, formatLines, type Layout, maxFieldChars, ownFieldName, withUnixLines } from "./entries.ts";
import { type Reading, readShown, type Shown } from "./read.ts";

/** The form must open within three seconds. */
const readTimeoutMs = 1_200;
const maxOmittedNames = 15;

/** Without present values the form stays as it is, and its fields take what a command takes. */
export async function withPresentValues(commandDeps: CommandDeps, reading: Reading, form: Form): Promise<Form> {
  const shown = await withTimeout(commandDeps.deps.clock, readTimeoutMs, readShown(commandDeps, reading), () => null);
  const filled = shown === null ? null : fillFields(form.fields, shown);
  if (shown === null || filled === null) return form;
  const intro = [form.intro, shown.note ?? []].flat().join(" ");
  return { ...form, intro, token: shown.token, fields: shown.choice ? withChoice(filled, shown.choice) : filled };
}

/** Returns null if what was typed would be lost. */
function fillFields(fields: readonly FormField[], shown: Shown): readonly FormField[] | null {
  const filled = fields.map((field): readonly FormField[] | null => {
    const value = shown.values.get(field.name);
    if (value === undefined) return [field];
    const versioned = { ...field, version: shown.token };
    if ("text" in value) return [{ ...versioned, initial: field.initial || value.text }];
    if ("document" in value) return field.initial === "" ? [documentField(versioned, value.document)] : null;
    const typed = readKeyValues(field.initial);
    return isRefusal(typed) ? null : entryFields(versioned, value, typed);
  });
  return filled.includes(null) ? null : filled.flatMap((parts) => parts ?? []);
}

function documentField(field: FormField, initial: string): FormField {
  const hint = "Only what you change is requested. *** stands for a hidden value, which stays as it is.";
  return { ...field, label: "YAML", hint, initial, isMultiline: true };
}

/** What was typed comes first, in place of the present line of its key. */
function entryFields(field: FormField, layout: Layout, typed: readonly KeyValue[]): readonly FormField[] | null {
  const typedText = (key: string) => typed.find((pair) => pair.key === key)?.value;
  const onLines = typed.filter(({ key, value }) => value === null || !layout.long.some((entry) => entry.key === key));
  const kept = layout.lines.filter(({ key }) => typedText(key) === undefined);
  const initial = formatLines([...onLines, ...kept]);
  if (initial.length > maxFieldChars || !onLines.every(({ value }) => fitsOnLine(value ?? ""))) return null;
  const own = layout.long.map(({ key, value }) => ({
    ...field,
    name: ownFieldName(field.name, key),
    label: key,
    hint: "",
    optional: value.trim() === "",
    initial: withUnixLines(typedText(key) || value),
  }));
  const list = { ...field, initial, hint: listHint(layout) };
  return [list, ...own].map((part) => ({ ...part, isMultiline: true }));
}

function listHint({ omitted }: Layout): string {
  const usage = "One KEY=VALUE on each line, without quotes. KEY- removes a key; deleting its line does not.";
  return omitted.length === 0 ? usage : `${usage} Not shown: ${formatFirst(omitted, maxOmittedNames)}.`;
}

/** The choice comes right after the target, since the fields below depend on it. */
function withChoice(fields: readonly FormField[], { param, value, options }: PresentChoice): readonly FormField[] {
  const others = fields.filter(({ name }) => name !== param);
  return others.toSpliced(others.findIndex(({ name }) => name === "target") + 1, 0, {
    name: param,
    label: capitalizeLabel(param),
    hint: "",
    kind: "choice",
    optional: false,
    choices: options,
    initial: value,
    reloads: true,
    dependsOn: "target",
  });
}
