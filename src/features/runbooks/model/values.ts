// Validates the values given for a runbook's parameters, and fills in the defaults.

import { type Refusal, refuse, refuseValue } from "../../../core/refusal.ts";
import { canonicalValue, checkParameterValue } from "../../../core/runbooks/parameter.ts";
import type { Parameter, Runbook } from "../../../core/runbooks/runbook.ts";
import { nearest } from "../../../core/text/nearest.ts";

type DeclaredParameters = Pick<Runbook, "name" | "parameters">;
type GivenValues = ReadonlyMap<string, string>;

/**
 * Returns a value for every parameter. `missing-argument` means that all given values are valid, so a form can ask for
 * the rest.
 */
export function readValues(
  runbook: DeclaredParameters,
  typed: Readonly<Record<string, string>>,
): Record<string, string> | Refusal {
  const given: GivenValues = new Map(Object.entries(typed));
  const unknown = [...given.keys()].find((key) => !runbook.parameters.some(({ name }) => name === key));
  if (unknown !== undefined) return refuseUnknownKey(runbook, given, unknown);
  const values: Record<string, string> = {};
  for (const parameter of runbook.parameters) {
    const text = given.get(parameter.name) ?? parameter.default?.toString();
    if (text === undefined) continue;
    const problem = checkParameterValue(parameter, text);
    if (problem !== null)
      return refuseValue(
        displayValue(text),
        `${parameter.name} can't be “${displayValue(text)}”. It ${problem}.`,
        exampleHint(runbook, given),
      );
    values[parameter.name] = canonicalValue(parameter, text);
  }
  const missing = runbook.parameters.map(({ name }) => name).filter((name) => !Object.hasOwn(values, name));
  if (missing.length === 0) return values;
  const message = `Runbook ${runbook.name} needs a value for ${missing.join(", ")}.`;
  return refuse("missing-argument", message, exampleHint(runbook, given));
}

function refuseUnknownKey(runbook: DeclaredParameters, given: GivenValues, key: string): Refusal {
  const names = runbook.parameters.map(({ name }) => name);
  const message = `Runbook ${runbook.name} has no parameter “${displayValue(key)}”.`;
  const [similarName] = nearest(key, names, 1);
  if (similarName === undefined)
    return refuseValue(
      displayValue(key),
      message,
      `It takes ${names.join(", ") || "none"}. ${exampleHint(runbook, given)}`,
    );
  const corrected = new Map([[similarName, given.get(key) ?? ""], ...given]);
  return refuseValue(displayValue(key), message, `Did you mean ${similarName}? ${exampleHint(runbook, corrected)}`);
}

/** Suggests the whole command, with the valid values kept and an example for each wrong or missing one. */
function exampleHint({ name, parameters }: DeclaredParameters, given: GivenValues): string {
  const pairs = parameters.flatMap((parameter) => {
    const text = given.get(parameter.name);
    if (text === undefined && parameter.default !== undefined) return [];
    const isKept = text !== undefined && !text.includes("`") && checkParameterValue(parameter, text) === null;
    const value = isKept ? canonicalValue(parameter, text) : exampleValue(parameter, text ?? "");
    return [`${parameter.name}=${/[\s']/.test(value) ? `"${value}"` : value}`];
  });
  return `For example: \`/ops run ${[name, ...pairs].join(" ")}\``;
}

function exampleValue(parameter: Parameter, typed: string): string {
  const choices = parameter.enum?.map(String) ?? [];
  const genericValues = parameter.type === "string" ? [] : [1, parameter.minimum, parameter.maximum, false];
  const all = [...nearest(typed, choices, 1), parameter.default, ...choices, ...genericValues];
  return String(
    all.find((value) => value !== undefined && checkParameterValue(parameter, String(value)) === null) ?? "VALUE",
  );
}

function displayValue(text: string): string {
  const short = text.length > 80 ? `${text.slice(0, 79)}…` : text;
  return short.replace(/\p{C}/gu, (char) => `\\u{${(char.codePointAt(0) ?? 0).toString(16)}}`);
}
