// Builds the fields of a form that asks for the typed parameters of a runbook or a named command.

import type { FormField } from "../../core/ports/surface.ts";
import type { Parameter } from "../../core/runbooks/runbook.ts";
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
