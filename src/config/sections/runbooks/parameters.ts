// Defines and checks a runbook's `parameters`, each described by a JSON Schema.

import * as s from "../../../core/config/settings.ts";
import { type Json, mapAt } from "../../../core/json/json.ts";
import { templateKeywords } from "../../../core/runbooks/fill.ts";
import { checkParameterValue, checkPatternSyntax } from "../../../core/runbooks/parameter.ts";
import type { Parameter, ParameterValue } from "../../../core/runbooks/runbook.ts";
import { prefixProblemPaths } from "../../checks.ts";
import { formatConfigValue } from "../../problem.ts";

export const number = s.kind<number>({ type: "number" });
const value = s.kind<ParameterValue>({ type: ["string", "number", "boolean"] });

export const parameter = s.object("A JSON Schema. Without `default` the parameter is required.", ["type"], {
  type: s.choice(["string", "integer", "number", "boolean"])(
    "A string without `enum` or `pattern` takes only letters, digits and `._:/@+-`, and no dash at its start.",
  ),
  title: s.text("Its label in the form."),
  description: s.text("Its hint in the form."),
  default: value("Its value where none is given."),
  // A menu in Slack has at most 100 options.
  enum: s.list("The only values that it takes.", value("A value."), { minItems: 1, maxItems: 100 }),
  pattern: s.text("RE2 syntax. The value must contain a match, so begin with `^` and end with `$`."),
  minLength: s.whole("Fewest characters.", { minimum: 0 }),
  maxLength: s.whole("Most characters. Default: 1000.", { minimum: 1 }),
  minimum: number("The lowest number."),
  maximum: number("The highest number."),
});

export const parameters = s.map("By name. Texts of the steps use them as `{{name}}`.", parameter, {
  default: {},
  check: (written: Json) =>
    Object.entries(mapAt(written)).flatMap(([name, spec]) =>
      prefixProblemPaths(
        [name],
        [...nameProblems(name), ...schemaProblems({ name, ...s.readSetting(parameter, spec) })],
      ),
    ),
});

/** Sorts the parameters by name, because an accepted policy does not keep the order of a map's keys. */
export function toParameters(read: s.ValueOf<typeof parameters>): readonly Parameter[] {
  return Object.entries(read)
    .map(([name, spec]) => ({ name, ...spec }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** `{{run}}` is the run's id, and a set of values with a `kind` key could be mistaken for a refusal. */
const reserved: readonly string[] = ["run", "kind", ...templateKeywords];

function nameProblems(name: string): readonly s.Problem[] {
  if (reserved.includes(name)) return [{ path: [], message: `The name “${name}” is reserved; rename the parameter.` }];
  if (/^[A-Za-z][\w-]{0,39}$/.test(name)) return [];
  return [{ path: [], message: `“${name}” is not a name. Write a letter, then at most 39 letters, digits, _ or -.` }];
}

function schemaProblems(spec: Parameter): readonly s.Problem[] {
  const why = spec.pattern === undefined ? null : checkPatternSyntax(spec.pattern);
  if (why !== null) return [{ path: ["pattern"], message: `This is not a pattern in RE2 syntax: ${why}.` }];
  const inapplicableKeys = [
    ...(spec.type === "string" ? [] : ["pattern", "minLength", "maxLength"]),
    ...(spec.type === "integer" || spec.type === "number" ? [] : ["minimum", "maximum"]),
  ].filter((key) => Object.hasOwn(spec, key));
  const isEmpty = (spec.minimum ?? spec.minLength ?? -Infinity) > (spec.maximum ?? spec.maxLength ?? Infinity);
  return [
    ...inapplicableKeys.map((key) => ({
      path: [key],
      message: `“${key}” does not apply to the type ${spec.type}; remove it.`,
    })),
    ...(isEmpty ? [{ path: [], message: "Its lower bound is above its upper bound, so no value is right." }] : []),
    ...(spec.enum ?? []).flatMap((choice, index) => prefixProblemPaths(["enum", index], valueProblems(spec, choice))),
    ...(spec.default === undefined ? [] : prefixProblemPaths(["default"], valueProblems(spec, spec.default))),
  ];
}

function valueProblems(spec: Parameter, written: ParameterValue): readonly s.Problem[] {
  const type: string = typeof written;
  const hasRightType = type === (spec.type === "integer" ? "number" : spec.type);
  const why = hasRightType
    ? checkParameterValue(spec, String(written))
    : `must be of the type ${spec.type}; only strings take quotes`;
  const actual = formatConfigValue(written);
  return why === null ? [] : [{ path: [], message: `${spec.name} can't be ${actual}. It ${why}.`, actual }];
}
