// Shared checks of configuration values that JSON Schema can't express.

import type { Check, Problem } from "../core/config/settings.ts";
import { isJsonObject, type Json, listAt, textAt } from "../core/json/json.ts";

/** February 31 parses as a day in March, so the parsed day must equal the written one. */
function isMoment(text: string): boolean {
  const day = text.slice(0, 10);
  const parsed = new Date(`${day}T00:00:00Z`);
  return !Number.isNaN(Date.parse(text)) && !Number.isNaN(parsed.getTime()) && parsed.toISOString().startsWith(day);
}

/** Builds a check that reports `message` unless the value satisfies `holds`. */
export function checkThat(holds: (written: Json) => boolean, message: string): Check {
  return (written) => (holds(written) ? [] : [{ path: [], message }]);
}

/** Like `checkThat`, for a string. The message begins with the string. */
export function checkThatText(holds: (written: string) => boolean, message: string): Check {
  return (written) => {
    const actual = String(written);
    return holds(actual) ? [] : [{ path: [], message: `“${actual}” ${message}`, actual }];
  };
}

export const checkRealMoment = checkThatText(isMoment, "is not a moment that exists.");
export const checkRealDay = checkThatText((day) => isMoment(`${day}T00:00:00Z`), "is not a day that exists.");

/** Checks that an object's `until` is after its `from`. */
export const checkEndsAfterStart = checkThat(
  (written) => !(Date.parse(textAt(written, "from")) >= Date.parse(textAt(written, "until"))),
  "It ends before it begins.",
);

/** Checks that exactly one of the keys is set. The message names `what` and the object's name, if it has one. */
export function exactlyOne(what: string, keys: readonly string[]): Check {
  return (written) => {
    const given = listKeys(written, keys);
    if (given.length === 1) return [];
    const actual = given.length === 0 ? "none" : given.join(" and ");
    const name = textAt(written, "name");
    const subject = name === "" ? what : `${what} “${name}”`;
    return [{ path: [], message: `${subject} needs exactly one of ${keys.join(", ")}; it has ${actual}.`, actual }];
  };
}

export function listKeys<Key extends string>(written: Json, keys: readonly Key[]): readonly Key[] {
  return isJsonObject(written) ? keys.filter((key) => Object.hasOwn(written, key)) : [];
}

/** Checks that the objects of a list have unique names. */
export function uniqueNames(noun: string): Check {
  return (written) => {
    const names = (written as readonly Json[]).map((item) => textAt(item, "name"));
    return names.flatMap((name, index) => {
      if (names.indexOf(name) === index) return [];
      const message = `There are two ${noun}s named “${name}”; rename one.`;
      return [{ path: [index, "name"], message, actual: name }];
    });
  };
}

/** Reads a list of names. A single name counts as a list of one. */
export function namesAt(written: Json, key: string): readonly string[] {
  const single = textAt(written, key);
  return single === "" ? listAt(written, key).map(String) : [single];
}

export function prefixProblemPaths(path: Problem["path"], problems: readonly Problem[]): readonly Problem[] {
  return problems.map((problem) => ({ ...problem, path: [...path, ...problem.path] }));
}
