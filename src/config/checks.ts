// Checks that several definitions share: what a JSON Schema cannot say.

import type { Check, Problem } from "../core/config/settings.ts";
import { isJsonObject, type Json, listAt, textAt } from "../core/json/json.ts";

/** The 31st of February is parsed as a day of March: what comes back must be what was written. */
function isMoment(text: string): boolean {
  const day = text.slice(0, 10);
  const parsed = new Date(`${day}T00:00:00Z`);
  return !Number.isNaN(Date.parse(text)) && !Number.isNaN(parsed.getTime()) && parsed.toISOString().startsWith(day);
}

/** What must hold of a value, and what people read where it does not. */
export function unless(holds: (written: Json) => boolean, says: string): Check {
  return (written) => (holds(written) ? [] : [{ path: [], says }]);
}

/** The same of a text, with which the sentence begins. */
export function unlessText(holds: (written: string) => boolean, says: string): Check {
  return (written) => {
    const came = String(written);
    return holds(came) ? [] : [{ path: [], says: `“${came}” ${says}`, came }];
  };
}

export const isRealMoment = unlessText(isMoment, "is not a moment that exists.");
export const isRealDay = unlessText((day) => isMoment(`${day}T00:00:00Z`), "is not a day that exists.");

/** Of an object with `from` and `until`. */
export const endsLater = unless(
  (written) => !(Date.parse(textAt(written, "from")) >= Date.parse(textAt(written, "until"))),
  "It ends before it begins.",
);

/** `what` is named with the object's own name, where it has one. */
export function exactlyOne(what: string, keys: readonly string[]): Check {
  return (written) => {
    const given = keysIn(written, keys);
    if (given.length === 1) return [];
    const came = given.length === 0 ? "none" : given.join(" and ");
    const name = textAt(written, "name");
    const called = name === "" ? what : `${what} “${name}”`;
    return [{ path: [], says: `${called} needs exactly one of ${keys.join(", ")}; it has ${came}.`, came }];
  };
}

export function keysIn<Key extends string>(written: Json, keys: readonly Key[]): readonly Key[] {
  return isJsonObject(written) ? keys.filter((key) => Object.hasOwn(written, key)) : [];
}

/** Of a list of objects: each has a name of its own. */
export function ownNames(what: string): Check {
  return (written) => {
    const names = (written as readonly Json[]).map((one) => textAt(one, "name"));
    return names.flatMap((name, index) => {
      if (names.indexOf(name) === index) return [];
      const says = `There are two ${what}s named “${name}”; rename one.`;
      return [{ path: [index, "name"], says, came: name }];
    });
  };
}

/** One name alone stands for a list of it. */
export function listed(written: Json, key: string): readonly string[] {
  const single = textAt(written, key);
  return single === "" ? listAt(written, key).map(String) : [single];
}

export function within(path: Problem["path"], problems: readonly Problem[]): readonly Problem[] {
  return problems.map((one) => ({ ...one, path: [...path, ...one.path] }));
}
