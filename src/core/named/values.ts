// Reads the values that somebody gives to the typed parameters of a configuration entry, such as a named command.

import { RE2JS } from "re2js";
import type { Hint } from "../hint.ts";
import { type Refusal, refuse, refuseValue, withCorrection } from "../refusal.ts";
import { canonicalValue, checkParameterValue } from "../runbooks/parameter.ts";
import type { Parameter } from "../runbooks/runbook.ts";
import { checkCommandText } from "../verbs/command-checks.ts";
import type { KeyValue } from "../verbs/key-values.ts";
import { quoteValue } from "../verbs/value-quoting.ts";

export interface NamedEntry {
  readonly name: string;
  readonly parameters: readonly Parameter[];
}

/** A map, so that a parameter may be called `constructor`. */
export type NamedValues = ReadonlyMap<string, string>;

const defaultMaxLength = 200;
/** It has no slash and no dot at its start, so a value in a path can't leave its directory. */
const plainText = /^\w[\w.:@+-]*$/;

/** Stricter than for a runbook: a pattern must match the whole value. The result completes “It …”. */
export function checkNamedValue(parameter: Parameter, text: string): string | null {
  const { type, pattern } = parameter;
  if (text === "") return "can't be empty";
  if (type === "string" && pattern === undefined && parameter.enum === undefined && !plainText.test(text))
    return "takes only letters, digits and _.:@+- and starts with a letter, a digit or _";
  const problem = checkParameterValue({ maxLength: defaultMaxLength, ...parameter }, text);
  if (problem !== null || pattern === undefined) return problem;
  return RE2JS.compile(pattern).matcher(text).matches() ? null : `must match ${pattern} as a whole`;
}

/** `missing-argument` means that all given values are valid, so a form can ask for the rest. */
export function readNamedValues(entry: NamedEntry, pairs: readonly KeyValue[], hint: Hint): NamedValues | Refusal {
  const names = entry.parameters.map(({ name }) => name);
  const unknown = pairs.find(({ key }) => !names.includes(key));
  if (unknown !== undefined) {
    const message = `${entry.name} has no parameter “${unknown.key}”.`;
    return withCorrection(
      { placeholder: "PARAMETER" },
      refuseValue(unknown.key, message, [`It takes ${names.join(", ") || "none"}.`, hint]),
    );
  }
  const values = new Map<string, string>();
  for (const parameter of entry.parameters) {
    const { name } = parameter;
    const given = pairs.find(({ key }) => key === name);
    const text = given === undefined ? parameter.default?.toString() : (given.value ?? "");
    if (text === undefined) continue;
    const unreadable = checkCommandText(text, `value of ${name}`);
    if (unreadable !== null) return unreadable;
    const problem = checkNamedValue(parameter, text);
    if (problem !== null) return refuse("bad-argument", `The value of ${name} is not valid. It ${problem}.`, hint);
    values.set(name, canonicalValue(parameter, text));
  }
  const missing = names.filter((name) => !values.has(name));
  if (missing.length === 0) return values;
  return refuse("missing-argument", `${entry.name} needs a value for ${missing.join(", ")}.`, hint);
}

/** People paste this, so an optional parameter has its default: `flush-cache key=KEY ttl=60`. */
export function formatNamedUsage({ name, parameters }: NamedEntry): string {
  const pairs = parameters.map(
    ({ name: key, default: value }) => `${key}=${value === undefined ? key.toUpperCase() : quoteValue(String(value))}`,
  );
  return [name, ...pairs].join(" ");
}
