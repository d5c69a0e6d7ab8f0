// Defines the typed parameters of a named entry. They are a runbook's, with stricter rules for text.

import * as s from "../../../core/config/settings.ts";
import { checkNamedValue } from "../../../core/named/values.ts";
import { checkPatternSyntax } from "../../../core/runbooks/parameter.ts";
import type { Parameter } from "../../../core/runbooks/runbook.ts";
import { parameter, parameters } from "../runbooks/parameters.ts";

const namedParameter = s.object("A JSON Schema. Without `default` the parameter is required.", ["type"], {
  ...parameter.properties,
  type: s.choice(["string", "integer", "number", "boolean"])(
    "A string without `enum` or `pattern` takes only letters, digits and `_.:@+-`, and starts with a letter, a digit or `_`.",
  ),
  pattern: s.text("RE2 syntax. It must match the whole value."),
  maxLength: s.whole("Most characters. Default: 200.", { minimum: 1 }),
});

export const namedParameters = (description: string) =>
  s.map(description, namedParameter, { default: {}, check: (written) => parameters[s.check]?.(written) ?? [] });

/** Checks each default and choice like a typed value. `checkMore` adds the entry's own rules, and completes “It …”. */
export function listedValueProblems(
  all: readonly Parameter[],
  checkMore: (spec: Parameter, value: string) => string | null,
): readonly s.Problem[] {
  return all.flatMap((spec) => {
    if (spec.pattern !== undefined && checkPatternSyntax(spec.pattern) !== null) return [];
    const listed = [
      ...(spec.enum ?? []).map((value, index) => ({ path: ["enum", index], value: String(value) })),
      ...(spec.default === undefined ? [] : [{ path: ["default"], value: String(spec.default) }]),
    ];
    return listed.flatMap(({ path, value }) => {
      const why = checkNamedValue(spec, value) ?? checkMore(spec, value);
      return why === null ? [] : [{ path: ["parameters", spec.name, ...path], message: `This value ${why}.` }];
    });
  });
}
