// Builds the fields of a form that asks for the typed parameters of a runbook or a named entry.

import type { FormField } from "../../core/ports/surface.ts";
import type { Parameter } from "../../core/runbooks/runbook.ts";
import type { KeyValue } from "../../core/verbs/key-values.ts";
import { formatParameter } from "./runbooks.ts";

export const reasonField = (reason: string | null | undefined): FormField => ({
  name: "reason",
  label: "Reason",
  hint: "Approvers read it",
  kind: "text",
  optional: true,
  choices: [],
  initial: reason ?? "",
});

export const valueFields = (parameters: readonly Parameter[], given: readonly KeyValue[]): readonly FormField[] =>
  parameters.map((one) => parameterField(one, given.find(({ key }) => key === one.name)?.value ?? undefined));

export function parameterField(parameter: Parameter, given: string | undefined): FormField {
  const { name, title = name, type } = parameter;
  const choices = (parameter.enum ?? (type === "boolean" ? [true, false] : [])).map(String);
  return {
    name: `${name}=`,
    label: title,
    hint: formatParameter(parameter),
    choices,
    kind: choices.length > 0 ? "choice" : "text",
    optional: parameter.default !== undefined,
    initial: given ?? String(parameter.default ?? ""),
  };
}
